// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package parity

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/pinnace-io/pinnace/internal/builtingroups"
	"github.com/pinnace-io/pinnace/internal/kube/kubegroups"
	"github.com/pinnace-io/pinnace/internal/standalone"
)

// A normalization masks one kind of value that is expected to differ between servers. testdata/corpus/README.md documents each
// normalization by name. The "etag" normalization and part of the "address" normalization run earlier, when a response is read.
type normalization struct {
	name  string
	apply func(n *normalizer)
}

func normalizations() []normalization {
	return []normalization{
		{"age", (*normalizer).ages}, // must run before other normalizations shift the columns of kubectl output
		{"served-kinds", (*normalizer).servedKinds},
		{"continue", (*normalizer).continueTokens},
		{"resource-version", (*normalizer).resourceVersions},
		{"late-bookmark", (*normalizer).lateBookmarks}, // depends on the normalized resource versions
		{"generated-name", (*normalizer).generatedNames},
		{"credential-id", (*normalizer).credentialIDs},
		{"uid", (*normalizer).uids},
		{"address", (*normalizer).addresses},
		{"managed-fields-order", (*normalizer).managedFieldsOrder},
		{"rules-order", (*normalizer).rulesOrder},
		{"time", (*normalizer).times},
	}
}

type normalizer struct {
	exchanges []Exchange
	// source is the scenario's text. Values that appear in it are not masked.
	source string
}

// Normalize masks server-specific values in the exchanges so that two servers can be compared.
func (s *Scenario) Normalize(exchanges []Exchange) {
	n := &normalizer{exchanges: exchanges, source: s.source}
	for _, each := range normalizations() {
		each.apply(n)
	}
}

func (n *normalizer) documents(visit func(*Value)) {
	for _, e := range n.exchanges {
		for _, document := range e.Response.Documents {
			visit(document)
		}
	}
}

// replaceTexts rewrites the headers, JSON strings and plain-text bodies of every response with the given function.
func (n *normalizer) replaceTexts(replace func(string) string) {
	for i := range n.exchanges {
		a := &n.exchanges[i].Response
		for j := range a.Header {
			a.Header[j] = replace(a.Header[j])
		}
		for _, document := range a.Documents {
			document.walk(func(v *Value) {
				if s, ok := v.String(); ok {
					*v = *Text(replace(s))
				}
			})
		}
		a.Text = replace(a.Text)
	}
}

// eachObject calls the visit function for every JSON object in v. Parents are visited before their children.
func (v *Value) eachObject(visit func(*Value)) {
	if v.Kind == Object {
		visit(v)
	}
	for _, m := range v.Members {
		m.Value.eachObject(visit)
	}
	for _, item := range v.Items {
		item.eachObject(visit)
	}
}

var uidForm = regexp.MustCompile(`[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}`)

func (n *normalizer) uids() {
	known := map[string]string{}
	n.replaceTexts(func(s string) string {
		return uidForm.ReplaceAllStringFunc(s, func(uid string) string {
			if strings.Contains(n.source, uid) {
				return uid
			}
			if known[uid] == "" {
				known[uid] = fmt.Sprintf("<uid %d>", len(known)+1)
			}
			return known[uid]
		})
	})
}

var timeForm = regexp.MustCompile(`\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)`)

// times masks timestamps. It preserves their precision, so that a difference in precision is still detected.
func (n *normalizer) times() {
	n.replaceTexts(func(s string) string {
		return timeForm.ReplaceAllStringFunc(s, func(t string) string {
			if strings.Contains(n.source, t) {
				return t
			}
			if fraction := timeForm.FindStringSubmatch(t)[1]; fraction != "" {
				return fmt.Sprintf("<time with %d digits>", len(fraction)-1)
			}
			return "<time>"
		})
	})
}

// managedFieldsOrder re-sorts managedFields without using timestamps. The server sorts by timestamp, so its order depends on
// whether two writes happen in the same second. Entries that are not in the order of apimachinery's sortEncodedManagedFields are
// left unchanged, so that a wrong order is still detected.
func (n *normalizer) managedFieldsOrder() {
	compare := func(a, b *Value, fields ...string) int {
		for _, field := range fields {
			x, _ := a.Field(field).String()
			y, _ := b.Field(field).String()
			if c := cmp.Compare(x, y); c != 0 {
				return c
			}
		}
		return 0
	}
	n.documents(func(document *Value) {
		document.eachObject(func(v *Value) {
			entries := v.Field("managedFields")
			if entries == nil || !slices.IsSortedFunc(entries.Items, func(a, b *Value) int {
				return compare(a, b, "operation", "time", "manager", "apiVersion", "subresource")
			}) {
				return
			}
			slices.SortStableFunc(entries.Items, func(a, b *Value) int {
				return compare(a, b, "operation", "manager", "apiVersion", "subresource")
			})
		})
	})
}

// rulesOrder sorts the rules of a SelfSubjectRulesReview, which the server collects in map iteration order.
func (n *normalizer) rulesOrder() {
	n.documents(func(document *Value) {
		for _, field := range []string{"resourceRules", "nonResourceRules"} {
			if rules := document.At("status", field); rules != nil {
				slices.SortFunc(rules.Items, func(a, b *Value) int { return bytes.Compare(ruleKey(a), ruleKey(b)) })
			}
		}
	})
}

// ruleKey returns a rule's sort key. The pinnace:trust-viewer rules exist only in Pinnace. They sort last, so that the other
// rules have the same index on both servers.
func ruleKey(rule *Value) []byte {
	text := rule.JSON()
	if bytes.Contains(text, []byte(`"clustertrustbundles"`)) || bytes.Contains(text, []byte(`"certificateauthorities`)) {
		return append([]byte{0xff}, text...)
	}
	return text
}

var credentialForm = regexp.MustCompile(`X509SHA256=[0-9a-f]{64}`)

func (n *normalizer) credentialIDs() {
	n.replaceTexts(func(s string) string { return credentialForm.ReplaceAllString(s, "X509SHA256=<fingerprint>") })
}

func (n *normalizer) generatedNames() {
	known := map[string]string{}
	count := map[string]int{}
	n.documents(func(document *Value) {
		document.eachObject(func(v *Value) {
			prefix, ok := v.Field("generateName").String()
			name, _ := v.Field("name").String()
			suffix, found := strings.CutPrefix(name, prefix)
			if !ok || prefix == "" || known[name] != "" {
				return
			}
			if !found {
				// The server truncates a long prefix before it appends the suffix.
				cut := len(name) - 5
				if cut <= 0 || !strings.HasPrefix(prefix, name[:cut]) {
					return
				}
				prefix, suffix = name[:cut], name[cut:]
			}
			if len(suffix) != 5 || strings.Contains(n.source, name) {
				return
			}
			count[prefix]++
			known[name] = fmt.Sprintf("%s<generated %d>", prefix, count[prefix])
		})
	})
	names := slices.Sorted(maps.Keys(known))
	n.replaceTexts(func(s string) string {
		for _, name := range names {
			s = strings.ReplaceAll(s, name, known[name])
		}
		return s
	})
	n.rejectedNames()
}

// rejectedNames masks generated names that the server rejected, which appear only in error messages.
func (n *normalizer) rejectedNames() {
	for i := range n.exchanges {
		prefix := n.exchanges[i].generateName
		if prefix == "" || n.exchanges[i].Response.Code < 400 {
			continue
		}
		form := regexp.MustCompile(regexp.QuoteMeta(prefix[:min(len(prefix), longestPrefix)]) + `[bcdfghjklmnpqrstvwxz2456789]{5}`)
		one := &normalizer{exchanges: n.exchanges[i : i+1]}
		one.replaceTexts(func(s string) string {
			return form.ReplaceAllStringFunc(s, func(name string) string { return name[:len(name)-5] + "<generated>" })
		})
	}
}

// longestPrefix is the length to which k8s.io/apiserver/pkg/storage/names truncates generateName.
const longestPrefix = 58

var versionTexts = regexp.MustCompile(
	`(current: |ResourceVersion in object meta: |ResourceVersion in record \(|ResourceVersion in the precondition \(|revision=|too old resource version: \S+ \(|resourceVersion: "|resourceVersion\\*": ?\\*")\d+`)

// listVersionPlaceholder replaces a resource version that reflects the current etcd revision, such as a list's. That revision
// differs between the servers, because kube-apiserver also writes to etcd in the background.
const listVersionPlaceholder = "<rv of list>"

// resourceVersions replaces each object's resource version with its rank among all object versions in the scenario: <rv 1>, <rv
// 2> and so on. The resource versions of lists and bookmarks are masked.
func (n *normalizer) resourceVersions() {
	var versions []uint64
	n.documents(func(document *Value) {
		document.eachVersion(func(_ *Value, version uint64, list bool) {
			if !list {
				versions = append(versions, version)
			}
		})
	})
	slices.Sort(versions)
	versions = slices.Compact(versions)
	newest := map[string]uint64{} // the highest resource version of each watch
	for i, e := range n.exchanges {
		watch := cmp.Or(e.watch, strconv.Itoa(i))
		for _, document := range e.Response.Documents {
			before := newest[watch]
			document.eachVersion(func(owner *Value, version uint64, list bool) {
				text := listVersionPlaceholder
				switch at, _ := slices.BinarySearch(versions, version); {
				case !list:
					text = fmt.Sprintf("<rv %d>", at+1)
					newest[watch] = max(newest[watch], version)
				case version < owner.highestItemVersion():
					text = "<rv of list, older than what is in it>"
				case document.isBookmark() && version < before:
					text = "<rv of bookmark, older than an event before it>"
				}
				owner.Field("metadata").setField("resourceVersion", Text(text))
			})
		}
	}
	n.replaceTexts(func(s string) string {
		return versionTexts.ReplaceAllStringFunc(s, func(match string) string {
			if strings.Contains(n.source, match) {
				return match
			}
			return strings.TrimRight(match, "0123456789") + "<rv>"
		})
	})
	// Requests are recorded but not compared. Mask any resource version that a request copied from a response, because it would
	// differ in every recording.
	for i := range n.exchanges {
		n.exchanges[i].Request = versionParameter.ReplaceAllStringFunc(n.exchanges[i].Request, func(match string) string {
			if strings.Contains(n.source, match) {
				return match
			}
			return "resourceVersion=<rv>"
		})
	}
}

var versionParameter = regexp.MustCompile(`resourceVersion=\d+`)

// eachVersion calls the visit function for every object that has a resource version. The list argument is true if that version is
// the current etcd revision, as it is for lists, tables and bookmarks. A table in a watch event is an exception: it has the
// version of the changed object, so the list argument is false.
func (v *Value) eachVersion(visit func(owner *Value, version uint64, list bool)) {
	bookmark, event := v.isBookmark(), v.Field("type") != nil
	v.eachObject(func(object *Value) {
		text, ok := object.At("metadata", "resourceVersion").String()
		version, err := strconv.ParseUint(text, 10, 64)
		if !ok || err != nil {
			return
		}
		visit(object, version, bookmark || (!event && (object.Field("items") != nil || object.Field("rows") != nil)))
	})
}

func (v *Value) highestItemVersion() uint64 {
	var out uint64
	for _, item := range slices.Concat(v.Field("items").list(), v.Field("rows").list()) {
		item.eachVersion(func(_ *Value, version uint64, _ bool) { out = max(out, version) })
	}
	return out
}

func (v *Value) isBookmark() bool { return v.Field("type").orEmpty() == "BOOKMARK" }

func (v *Value) setField(key string, value *Value) {
	for i := range v.Members {
		if v.Members[i].Key == key {
			v.Members[i].Value = value
		}
	}
}

// lateBookmarks drops the periodic and final bookmarks of watches that requested bookmarks. It keeps a bookmark whose resource
// version is lower than a preceding event's, so that the comparison reports it. Such a bookmark is a bug, because a client that
// resumed from it would see the event twice.
func (n *normalizer) lateBookmarks() {
	for i := range n.exchanges {
		if !n.exchanges[i].bookmarks {
			continue
		}
		a := &n.exchanges[i].Response
		a.Documents = slices.DeleteFunc(a.Documents, func(document *Value) bool {
			return isLateBookmark(document) && document.bookmarkObject().At("metadata", "resourceVersion").orEmpty() == listVersionPlaceholder
		})
	}
}

// isLateBookmark reports whether an event is a bookmark other than the one that ends the initial events.
func isLateBookmark(event *Value) bool {
	return event.isBookmark() && event.bookmarkObject().At("metadata", "annotations", "k8s.io/initial-events-end") == nil
}

func (v *Value) bookmarkObject() *Value {
	object := v.Field("object")
	if inner := object.Field("object"); inner != nil {
		return inner // a protobuf event wraps the object in an envelope
	}
	if rows := object.Field("rows").list(); len(rows) > 0 {
		return rows[0].Field("object")
	}
	return object
}

var tokenVersion = regexp.MustCompile(`"rv":\d+`)

func (n *normalizer) continueTokens() {
	n.documents(func(document *Value) {
		document.eachObject(func(v *Value) {
			token, _ := v.Field("continue").String()
			decoded, err := base64.RawURLEncoding.DecodeString(token)
			if token == "" || err != nil {
				return
			}
			v.setField("continue", Text("<continue "+tokenVersion.ReplaceAllString(string(decoded), `"rv":<rv>`)+">"))
		})
	})
}

// addresses masks the server addresses in discovery documents. The address that the client dialed is masked separately, by
// Target.maskAddress.
func (n *normalizer) addresses() {
	n.documents(func(document *Value) {
		document.eachObject(func(v *Value) {
			if v.Field("serverAddress") != nil {
				v.setField("serverAddress", Text("<address>"))
			}
		})
	})
}

var (
	// ageForm matches the output of apimachinery's duration.HumanDuration.
	ageForm   = regexp.MustCompile(`^\d+[smhdy](\d+[smhd])?$`)
	ageColumn = regexp.MustCompile(`(^|  )AGE( +|$)`)
	// ageCell matches an age in a table that has no header row.
	ageCell = regexp.MustCompile(`(?m)^(.*?  +)\d+[smhdy](?:\d+[smhd])?(?:( ) +|$)`)
)

func (n *normalizer) ages() {
	// In a watch, only the first event has column definitions.
	at := -1
	n.documents(func(document *Value) {
		document.eachObject(func(v *Value) {
			if columns := v.Field("columnDefinitions").list(); len(columns) > 0 {
				at = slices.IndexFunc(columns, func(column *Value) bool { return column.Field("name").plain() == "Age" })
			}
			for _, row := range v.Field("rows").list() {
				cells := row.Field("cells").list()
				if age, _ := cell(cells, at).String(); ageForm.MatchString(age) {
					cells[at] = Text("<age>")
				}
			}
		})
	})
	for i := range n.exchanges {
		e := &n.exchanges[i]
		switch {
		case e.Response.Format != "text":
		case strings.Contains(e.Request, "--no-headers"):
			// There is no header row, so mask the first cell that looks like an age. No column before AGE has such values.
			e.Response.Text = ageCell.ReplaceAllString(e.Response.Text, "$1<age>$2$2$2")
		default:
			e.Response.Text = maskAges(e.Response.Text)
		}
	}
}

// maskAges masks the cells under each AGE header and gives that column a fixed width.
func maskAges(text string) string {
	const width = len("<age>   ")
	lines := strings.Split(text, "\n")
	from, to := -1, -1
	for i, line := range lines {
		header := ageColumn.FindStringIndex(line)
		switch {
		case header != nil:
			from, to = strings.Index(line[header[0]:], "AGE")+header[0], header[1]
			if to == len(line) {
				to = -1 // AGE is the last column
			}
		case line == "":
			from = -1
		}
		if from < 0 || len(line) <= from {
			continue
		}
		age, rest := line[from:], ""
		if to >= 0 && to <= len(line) {
			age, rest = line[from:to], line[to:]
		}
		age = strings.TrimRight(age, " ")
		if header == nil && !ageForm.MatchString(age) {
			continue
		}
		if header == nil {
			age = "<age>"
		}
		if rest != "" {
			age = fmt.Sprintf("%-*s", width, age)
		}
		lines[i] = line[:from] + age + rest
	}
	return strings.Join(lines, "\n")
}

func cell(cells []*Value, at int) *Value {
	if at < 0 || at >= len(cells) {
		return nil
	}
	return cells[at]
}

func servedGroups() map[string][]string {
	groups := map[string][]string{}
	// kube-apiserver's ServiceAccounts also have tokens.
	for _, group := range standalone.WithoutServiceAccounts(builtingroups.Standalone()) {
		if !kubegroups.Contains(group.Name) {
			continue
		}
		for _, resource := range group.Resources {
			groups[group.Name] = append(groups[group.Name], resource.Plural)
		}
	}
	return groups
}

// definedGroup matches a request for the group of CustomResourceDefinitions, or for a group that a scenario defines with one.
var definedGroup = regexp.MustCompile(`/apis/(apiextensions\.k8s\.io|s[0-9a-f]{8}\.example\.com)`)

// servedKinds removes the kinds that Pinnace does not serve from discovery and OpenAPI documents.
func (n *normalizer) servedKinds() {
	served := servedGroups()
	builtin := &normalizer{exchanges: slices.DeleteFunc(slices.Clone(n.exchanges), func(e Exchange) bool { return definedGroup.MatchString(e.Request) })}
	builtin.documents(func(document *Value) {
		switch kind := document.Field("kind").orEmpty(); {
		case kind == "APIGroupList":
			keep(document.Field("groups"), func(group *Value) bool { return served[group.Field("name").orEmpty()] != nil })
		case kind == "APIResourceList":
			group, _, found := strings.Cut(document.Field("groupVersion").orEmpty(), "/")
			if !found {
				group = ""
			}
			keepResources(document.Field("resources"), "name", group)
		case kind == "APIGroupDiscoveryList":
			document.keepDiscovery()
		case document.Field("openapi") != nil || document.Field("swagger") != nil:
			document.keepOpenAPI()
		case document.Field("paths") != nil && document.Field("metadata") == nil:
			document.Field("paths").keepMembers(func(path string) bool {
				group, version, _ := strings.Cut(strings.TrimPrefix(path, "apis/"), "/")
				return path == "api/v1" || (version == "v1" && group != "api" && served[group] != nil)
			})
		}
		document.eachObject(func(v *Value) {
			keep(v.Field("x-kubernetes-group-version-kind"), func(gvk *Value) bool { return served[gvk.Field("group").orEmpty()] != nil })
		})
	})
}

func (v *Value) orEmpty() string { s, _ := v.String(); return s }

func keep(list *Value, wanted func(*Value) bool) {
	if list != nil {
		list.Items = slices.DeleteFunc(list.Items, func(item *Value) bool { return !wanted(item) })
	}
}

func (v *Value) keepMembers(wanted func(string) bool) {
	if v != nil {
		v.Members = slices.DeleteFunc(v.Members, func(m Member) bool { return !wanted(m.Key) })
	}
}

func keepResources(list *Value, field, group string) {
	keep(list, func(resource *Value) bool {
		name, _, _ := strings.Cut(resource.Field(field).orEmpty(), "/")
		return slices.Contains(servedGroups()[group], name)
	})
}

func (v *Value) keepDiscovery() {
	keep(v.Field("items"), func(group *Value) bool { return servedGroups()[group.At("metadata", "name").orEmpty()] != nil })
	for _, group := range v.Field("items").list() {
		keep(group.Field("versions"), func(version *Value) bool { return version.Field("version").orEmpty() == "v1" })
		for _, version := range group.Field("versions").list() {
			keepResources(version.Field("resources"), "resource", group.At("metadata", "name").orEmpty())
		}
	}
}

func isServedPath(path string) bool {
	parts := strings.Split(strings.Trim(path, "/"), "/")
	group := ""
	if parts[0] == "apis" && len(parts) > 1 {
		group, parts = parts[1], parts[1:]
	}
	if len(parts) < 3 || parts[1] != "v1" {
		return false
	}
	parts = slices.DeleteFunc(parts[2:], func(part string) bool { return part == "watch" })
	// Strip the namespace from /namespaces/{namespace}/daemonsets, but not from /namespaces/{name}/status.
	if len(parts) > 2 && parts[0] == "namespaces" && parts[1] == "{namespace}" {
		parts = parts[2:]
	}
	return len(parts) > 0 && slices.Contains(servedGroups()[group], parts[0])
}

// keepOpenAPI keeps only the paths of served resources and the definitions that they reference.
func (v *Value) keepOpenAPI() {
	v.Field("paths").keepMembers(isServedPath)
	definitions := cmp.Or(v.Field("definitions"), v.At("components", "schemas"))
	if definitions == nil {
		return
	}
	reached := map[string]bool{}
	var follow func(*Value)
	follow = func(from *Value) {
		from.eachObject(func(object *Value) {
			reference := object.Field("$ref").orEmpty()
			name := reference[strings.LastIndex(reference, "/")+1:]
			if name != "" && !reached[name] {
				reached[name] = true
				if next := definitions.Field(name); next != nil {
					follow(next)
				}
			}
		})
	}
	if paths := v.Field("paths"); paths != nil {
		follow(paths)
	}
	definitions.keepMembers(func(name string) bool { return reached[name] })
}

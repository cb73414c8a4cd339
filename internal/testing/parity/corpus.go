// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package parity

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"
)

// Corpus holds the scenarios and report configuration from testdata, but not the recorded responses.
type Corpus struct {
	Sections  []Section
	Scenarios []*Scenario
	Explained []Explanation
	// Mode is "" for standalone mode, or "takeover" or "renamed" for aggregated mode.
	Mode string
	// Pace is the delay before each request. A delay of over a second exposes time-dependent responses, which would
	// otherwise make the comparison flaky.
	Pace time.Duration

	files fs.FS
	// fixtures is the concatenated text of corpus/fixtures/*.yaml.
	fixtures string
}

// Section is a part of the report.
type Section struct {
	Name string
	Rows []Row
}

// Row is a line of the report.
type Row struct{ ID, Title string }

// Scenario is one file of the corpus.
type Scenario struct {
	// Name is the path under corpus/ without the file extension, such as csr/create/pem.
	Name string `yaml:"-"`

	Shows   string   `yaml:"shows"`
	Rows    []string `yaml:"rows"`
	Report  reports  `yaml:"report"`
	Alone   bool     `yaml:"alone"`
	Profile string   `yaml:"profile"`
	Steps   []*Step  `yaml:"steps"`

	// source is the text of the scenario and the fixtures. Normalization uses it to distinguish values that the
	// scenario sent from values that the server generated.
	source string
}

// Step is one action of a scenario, such as a request, a script or a group of steps.
type Step struct {
	Name     string         `yaml:"name"`
	Do       string         `yaml:"do"`
	Query    yaml.Node      `yaml:"query"`
	As       string         `yaml:"as"`
	Headers  yaml.Node      `yaml:"headers"`
	Accept   *string        `yaml:"accept"`
	Type     *string        `yaml:"type"`
	Body     yaml.Node      `yaml:"body"`
	Raw      *string        `yaml:"raw"`
	Raw64    *string        `yaml:"raw64"`
	Save     yaml.Node      `yaml:"save"`
	Only     []string       `yaml:"only"`
	Timeout  *time.Duration `yaml:"timeout"`
	For      yaml.Node      `yaml:"for"`
	ForFiles string         `yaml:"forFiles"`
	Together int            `yaml:"together"`

	Watch  string         `yaml:"watch"`
	Events string         `yaml:"events"`
	Count  int            `yaml:"count"`
	Close  string         `yaml:"close"`
	Pause  *time.Duration `yaml:"pause"`
	Run    string         `yaml:"run"`
	Stdin  yaml.Node      `yaml:"stdin"`
	Files  yaml.Node      `yaml:"files"`
	Etcd   *EtcdStep      `yaml:"etcd"`
	Steps  []*Step        `yaml:"steps"`
}

// EtcdStep reads or writes etcd directly, bypassing the API server.
type EtcdStep struct {
	Put     string `yaml:"put"`
	Value   string `yaml:"value"`
	Value64 string `yaml:"value64"`
	Get     string `yaml:"get"`
	List    string `yaml:"list"`
	Delete  string `yaml:"delete"`
	Compact bool   `yaml:"compact"`
}

// reports holds bug report numbers. In YAML it is one number or a list.
type reports []int

func (r *reports) UnmarshalYAML(node *yaml.Node) error {
	if node.Kind == yaml.ScalarNode {
		var n int
		err := node.Decode(&n)
		*r = reports{n}
		return err
	}
	return node.Decode((*[]int)(r))
}

// The server profiles that a scenario can select.
const (
	DefaultProfile  = ""
	UpstreamProfile = "upstream-gates"
	CBORProfile     = "cbor"
)

// FeatureGates returns a profile's --feature-gates values for kube-apiserver (theirs) and for Pinnace (ours).
func FeatureGates(profile string) (theirs, ours string) {
	const shards = "ShardedListAndWatch="
	switch profile {
	case UpstreamProfile:
		return shards + "false", shards + "false"
	case CBORProfile:
		return shards + "true,CBORServingAndStorage=true", "CBORServingAndStorage=true"
	default:
		return shards + "true", ""
	}
}

// Load reads corpus/, rows.yaml and explained.yaml from files. The error lists every problem found.
func Load(files fs.FS) (*Corpus, error) {
	c := &Corpus{files: files}
	var problems []error
	note := func(err error) {
		if err != nil {
			problems = append(problems, err)
		}
	}
	note(c.loadFixtures())
	note(c.loadRows())
	note(c.loadExplained())
	note(fs.WalkDir(files, "corpus", func(file string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.IsDir() && slices.Contains([]string{"corpus/fixtures", "corpus/manifests"}, file) {
			return fs.SkipDir
		}
		if entry.IsDir() || path.Ext(file) != ".yaml" {
			return nil
		}
		scenario, err := c.loadScenario(file)
		if err != nil {
			note(fmt.Errorf("%s: %w", file, err))
			return nil
		}
		c.Scenarios = append(c.Scenarios, scenario)
		return nil
	}))
	return c, errors.Join(problems...)
}

func (c *Corpus) loadFixtures() error {
	names, err := fs.Glob(c.files, "corpus/fixtures/*.yaml")
	if err != nil {
		return err
	}
	var text strings.Builder
	for _, name := range names {
		data, err := fs.ReadFile(c.files, name)
		if err != nil {
			return err
		}
		text.Write(data)
	}
	c.fixtures = text.String()
	return nil
}

func (c *Corpus) loadRows() error {
	var sections []struct {
		Section string    `yaml:"section"`
		Rows    yaml.Node `yaml:"rows"`
	}
	if err := c.read("rows.yaml", &sections); err != nil {
		return err
	}
	for _, s := range sections {
		section := Section{Name: s.Section}
		for i := 0; i+1 < len(s.Rows.Content); i += 2 {
			section.Rows = append(section.Rows, Row{s.Rows.Content[i].Value, s.Rows.Content[i+1].Value})
		}
		c.Sections = append(c.Sections, section)
	}
	return nil
}

func (c *Corpus) read(file string, out any) error {
	data, err := fs.ReadFile(c.files, file)
	if err != nil {
		return err
	}
	decoder := yaml.NewDecoder(bytes.NewReader(data))
	decoder.KnownFields(true)
	if err := decoder.Decode(out); err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	return nil
}

func (c *Corpus) loadScenario(file string) (*Scenario, error) {
	data, err := fs.ReadFile(c.files, file)
	if err != nil {
		return nil, err
	}
	s := &Scenario{Name: strings.TrimSuffix(strings.TrimPrefix(file, "corpus/"), ".yaml"), source: string(data) + c.fixtures}
	decoder := yaml.NewDecoder(bytes.NewReader(data))
	decoder.KnownFields(true)
	if err := decoder.Decode(s); err != nil {
		return nil, err
	}
	var problems []error
	if s.Shows == "" || len(s.Rows) == 0 || len(s.Steps) == 0 {
		problems = append(problems, errors.New("shows, rows and steps are required"))
	}
	known := c.rows()
	for _, row := range s.Rows {
		if !known[row] {
			problems = append(problems, fmt.Errorf("rows.yaml has no row %q", row))
		}
	}
	if !slices.Contains([]string{DefaultProfile, UpstreamProfile, CBORProfile}, s.Profile) {
		problems = append(problems, fmt.Errorf("unknown profile %q", s.Profile))
	}
	for i, step := range s.Steps {
		if err := step.check(); err != nil {
			problems = append(problems, fmt.Errorf("step %d (%s): %w", i+1, step.Name, err))
		}
	}
	if len(problems) == 0 {
		// A dry run finds undefined variables, invalid JSON pointers and duplicate names.
		if err := c.check(s); err != nil {
			problems = append(problems, err)
		}
	}
	return s, errors.Join(problems...)
}

func (c *Corpus) rows() map[string]bool {
	known := map[string]bool{}
	for _, section := range c.Sections {
		for _, row := range section.Rows {
			known[row.ID] = true
		}
	}
	return known
}

// request matches the syntax of Step.Do: a method and a path.
var request = regexp.MustCompile(`^(\{[a-z]+\}|[A-Z]+) [/{]`)

// check verifies that the step has exactly one action and that its fields are consistent.
func (s *Step) check() error {
	var kinds []string
	for kind, isSet := range map[string]bool{
		"do": s.Do != "", "events": s.Events != "", "close": s.Close != "", "pause": s.Pause != nil, "run": s.Run != "",
		"files": !s.Files.IsZero(), "etcd": s.Etcd != nil, "steps": len(s.Steps) > 0,
	} {
		if isSet {
			kinds = append(kinds, kind)
		}
	}
	slices.Sort(kinds)
	if len(kinds) != 1 {
		return fmt.Errorf("a step is one of do, events, close, pause, run, files, etcd, steps; this is %s", strings.Join(kinds, " and "))
	}
	switch {
	case s.Do != "" && !request.MatchString(s.Do):
		return fmt.Errorf("do: %q is not a method and a path", s.Do)
	case slices.ContainsFunc(s.Only, func(pointer string) bool { return !strings.HasPrefix(pointer, "/") || strings.Contains(pointer, "{") }):
		// Such a pointer would select nothing in either response, so the comparison would always pass.
		return fmt.Errorf("only: %q must be JSON pointers without variables", s.Only)
	case s.Watch != "" && s.Do == "":
		return errors.New("watch needs do")
	case s.hasResponse() && s.Name == "":
		return errors.New("name is required")
	case kinds[0] == "steps" && s.For.IsZero() && s.ForFiles == "":
		return errors.New("a group needs for or forFiles")
	}
	bodies := 0
	for _, isSet := range []bool{!s.Body.IsZero(), s.Raw != nil, s.Raw64 != nil} {
		if isSet {
			bodies++
		}
	}
	if bodies > 1 {
		return errors.New("body, raw and raw64 are mutually exclusive")
	}
	for i, step := range s.Steps {
		if err := step.check(); err != nil {
			return fmt.Errorf("step %d (%s): %w", i+1, step.Name, err)
		}
	}
	return nil
}

func (s *Step) hasResponse() bool {
	return s.Do != "" || s.Events != "" || s.Run != "" || s.Etcd != nil && (s.Etcd.Get != "" || s.Etcd.List != "")
}

// uses reports whether any step, at any depth, satisfies match.
func uses(steps []*Step, match func(*Step) bool) bool {
	return slices.ContainsFunc(steps, func(s *Step) bool { return match(s) || uses(s.Steps, match) })
}

// NeedsEtcd reports whether the scenario accesses etcd directly.
func (s *Scenario) NeedsEtcd() bool {
	return uses(s.Steps, func(s *Step) bool { return s.Etcd != nil })
}

// NeedsKubectl reports whether the scenario runs kubectl.
func (s *Scenario) NeedsKubectl() bool {
	return uses(s.Steps, func(s *Step) bool { return s.Run != "" })
}

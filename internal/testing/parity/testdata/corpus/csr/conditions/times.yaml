shows: which condition timestamps are kept and which are defaulted
rows: [csr.conditions, csr.approval, csr.status]
steps:
- for: {at: [approval, status]}
  steps:
  - name: "{at}: create"
    do: POST {csrs}
    body: {base: csr, set: {/metadata/name: "{id}-{at}"}}
  - name: "{at}: {says}"
    for:
    - {says: "times in another zone, with fractions", list: [{type: Weird, status: "True", reason: a, lastUpdateTime: "2001-02-03T05:05:06.789+01:00", lastTransitionTime: "2002-02-03T04:05:06Z"}]}
    - {says: no times keep the time of the transition, list: [{type: Weird, status: "True", reason: b}]}
    - {says: another status, list: [{type: Weird, status: "False"}]}
    - {says: times of null, list: [{type: Weird, status: "False", lastUpdateTime: null, lastTransitionTime: null}]}
    - {says: only the time of the update, list: [{type: Weird, status: "True", lastUpdateTime: "2003-02-03T04:05:06Z"}]}
    - {says: only the time of the transition, list: [{type: Weird, status: "True", lastTransitionTime: "2004-02-03T04:05:06Z"}]}
    - {says: an older time of the transition, list: [{type: Weird, status: "True", lastTransitionTime: "1999-02-03T04:05:06Z"}]}
    - {says: a time in the future, list: [{type: Weird, status: "True", lastTransitionTime: "2999-02-03T04:05:06Z"}]}
    - {says: a year that is not there, list: [{type: Weird, status: "True", lastTransitionTime: "0000-01-01T00:00:00Z"}]}
    - {says: the zero time, list: [{type: Weird, status: "True", lastTransitionTime: "0001-01-01T00:00:00Z", lastUpdateTime: "0001-01-01T00:00:00Z"}]}
    - {says: an empty time, list: [{type: Weird, status: "True", lastUpdateTime: ""}]}
    - {says: a day, list: [{type: Weird, status: "True", lastUpdateTime: "2001-02-03"}]}
    - {says: seconds since 1970, list: [{type: Weird, status: "True", lastUpdateTime: 981173106}]}
    - {says: the time of another type, list: [{type: Odd, status: "True"}, {type: Weird, status: "True", reason: c}]}
    - {says: signs that HTML knows, list: [{type: Weird, status: "True", reason: "", message: "first\nsecond <&>"}]}
    - {says: gone, list: []}
    - {says: back again, list: [{type: Weird, status: "True"}]}
    do: PATCH {csrs}/{id}-{at}/{at}
    type: merge
    body: {metadata: {labels: {step: "{case}"}}, status: {conditions: "{list}"}}
- name: an approval with times
  do: PATCH {csrs}/{id}-status/approval
  type: merge
  body: {status: {conditions: [{type: Approved, status: "True", reason: a, lastUpdateTime: "2001-02-03T04:05:06Z", lastTransitionTime: "2001-02-03T04:05:06Z"}]}}
- name: the signer's changes of the approval are dropped
  do: PATCH {csrs}/{id}-status/status
  type: merge
  body: {status: {conditions: [{type: Approved, status: "False", reason: b, message: m, lastUpdateTime: "2002-02-03T04:05:06Z", lastTransitionTime: "2002-02-03T04:05:06Z"}]}}
- name: the approver's are not
  do: PATCH {csrs}/{id}-status/approval
  type: merge
  body: {status: {conditions: [{type: Approved, status: "True", reason: b, message: m}]}}

shows: how each endpoint handles a change from one list of conditions to another
rows: [csr.conditions, csr.approval, csr.status]
steps:
- for:
  - {says: nothing to Failed, n: a1, stored: [], written: [{type: Failed, status: "True"}]}
  - {says: nothing to Approved and Failed, n: a2, stored: [], written: [{type: Approved, status: "True"}, {type: Failed, status: "True"}]}
  - {says: nothing to Denied and Failed, n: a3, stored: [], written: [{type: Denied, status: "True"}, {type: Failed, status: "True"}]}
  - {says: nothing to Approved and Denied, n: a4, stored: [], written: [{type: Approved, status: "True"}, {type: Denied, status: "True"}]}
  - {says: nothing to Denied and Approved, n: a5, stored: [], written: [{type: Denied, status: "True"}, {type: Approved, status: "True"}]}
  - {says: nothing to one of its own, n: a6, stored: [], written: [{type: Weird, status: Unknown}]}
  - {says: nothing to one in lower case, n: a7, stored: [], written: [{type: approved, status: "False"}, {type: Approved, status: "True"}]}
  - {says: nothing to neither type nor status, n: a8, stored: [], written: [{}]}
  - {says: nothing to Approved without status, n: a9, stored: [], written: [{type: Approved}]}
  - {says: nothing to Denied that is Unknown, n: a10, stored: [], written: [{type: Denied, status: Unknown}]}
  - {says: nothing to Failed that is false, n: a11, stored: [], written: [{type: Failed, status: "false"}]}
  - {says: nothing to Failed twice, n: a12, stored: [], written: [{type: Failed, status: "True"}, {type: Failed, status: "True", reason: b}]}
  - {says: nothing to one of its own twice, n: a13, stored: [], written: [{type: Weird, status: "True"}, {type: Odd, status: "True"}, {type: Weird, status: "False"}]}
  - {says: nothing to one of its own three times, n: a14, stored: [], written: [{type: Weird, status: "True"}, {type: Weird, status: "True"}, {type: Weird, status: "True"}]}
  - {says: nothing to a type of 5000 letters, n: a15, stored: [], written: [{type: "{repeat:5000:t}", status: "True"}]}
  - {says: Approved to Approved and Denied, n: b1, stored: [{type: Approved, status: "True"}], written: [{type: Approved, status: "True"}, {type: Denied, status: "True"}]}
  - {says: Approved to Denied, n: b2, stored: [{type: Approved, status: "True"}], written: [{type: Denied, status: "True"}]}
  - {says: Approved to Approved and Failed, n: b3, stored: [{type: Approved, status: "True"}], written: [{type: Approved, status: "True"}, {type: Failed, status: "True"}]}
  - {says: Approved to Failed, n: b4, stored: [{type: Approved, status: "True"}], written: [{type: Failed, status: "True"}]}
  - {says: Approved to nothing, n: b5, stored: [{type: Approved, status: "True"}], written: []}
  - {says: Approved to False, n: b6, stored: [{type: Approved, status: "True"}], written: [{type: Approved, status: "False"}]}
  - {says: Approved to Approved twice, n: b7, stored: [{type: Approved, status: "True"}], written: [{type: Approved, status: "True"}, {type: Approved, status: "True"}]}
  - {says: Denied to Denied and Approved, n: c1, stored: [{type: Denied, status: "True"}], written: [{type: Denied, status: "True"}, {type: Approved, status: "True"}]}
  - {says: Denied to Approved, n: c2, stored: [{type: Denied, status: "True"}], written: [{type: Approved, status: "True"}]}
  - {says: Denied to nothing, n: c3, stored: [{type: Denied, status: "True"}], written: null}
  - {says: Denied to Denied with another reason, n: c4, stored: [{type: Denied, status: "True", reason: a}], written: [{type: Denied, status: "True", reason: b}]}
  - {says: Failed to Failed and Approved, n: d1, stored: [{type: Failed, status: "True"}], written: [{type: Failed, status: "True"}, {type: Approved, status: "True"}]}
  - {says: Failed to Failed and Denied, n: d2, stored: [{type: Failed, status: "True"}], written: [{type: Denied, status: "True"}, {type: Failed, status: "True"}]}
  - {says: Failed to nothing, n: d3, stored: [{type: Failed, status: "True"}], written: []}
  - {says: Failed to Failed with another reason, n: d4, stored: [{type: Failed, status: "True", reason: a, message: m}], written: [{type: Failed, status: "True", reason: b}]}
  - {says: "Approved, Failed to nothing", n: e1, stored: [{type: Approved, status: "True"}, {type: Failed, status: "True"}], written: []}
  - {says: "Approved, Failed in the other order", n: e2, stored: [{type: Approved, status: "True"}, {type: Failed, status: "True"}], written: [{type: Failed, status: "True"}, {type: Approved, status: "True"}]}
  - {says: "Weird, Approved, Odd turned around", n: e3, stored: [{type: Weird, status: "True"}, {type: Approved, status: "True"}, {type: Odd, status: "True"}], written: [{type: Odd, status: "True"}, {type: Approved, status: "True"}, {type: Weird, status: "True"}]}
  - {says: "Approved, Weird to Approved", n: e4, stored: [{type: Approved, status: "True"}, {type: Weird, status: "False"}], written: [{type: Approved, status: "True"}]}
  - {says: Weird from False to True, n: e5, stored: [{type: Weird, status: "False"}], written: [{type: Weird, status: "True"}]}
  - {says: Weird to nothing, n: e6, stored: [{type: Weird, status: "False"}], written: []}
  steps:
  - name: "{says}: create"
    do: POST {csrs}
    body: {base: csr, set: {/metadata/name: "{id}-{n}"}}
  - name: "{says}: before"
    do: PATCH {csrs}/{id}-{n}/approval
    type: merge
    body: {status: {conditions: "{stored}"}}
  - name: "{says}: through {at}, not really"
    for: {at: [status, approval]}
    do: PATCH {csrs}/{id}-{n}/{at}?dryRun=All
    type: merge
    body: {status: {conditions: "{written}"}}

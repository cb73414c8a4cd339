shows: an invalid status in a stored CSR is tolerated unless an update adds errors
rows: [csr.conditions, csr.certificate, csr.status, csr.approval, csr.columns]
steps:
- etcd: {put: /registry/certificatesigningrequests/stored-approved-and-denied, value: '{"apiVersion":"certificates.k8s.io/v1","kind":"CertificateSigningRequest","metadata":{"name":"stored-approved-and-denied","uid":"11111111-1111-1111-1111-111111111111","creationTimestamp":"2001-02-03T04:05:06Z"},"spec":{"request":"LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlIaE1JR0lBZ0VBTUNZeEVUQVBCZ05WQkFvTUNHUmxkaTEwWldGdE1SRXdEd1lEVlFRRERBaHliMkp2ZEMweApOekJaTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEEwSUFCTXk2RWIydlFWQUZ6MWlrRysxSHpnT29ybkkyClZ3UXFjSTZyVHkwUnArcHpRQU03SFZvOGpQWTRjTzdJUjUwWFJBdTUwOEtDWUZOTWh2dlNvc1RwbW1tZ0FEQUsKQmdncWhrak9QUVFEQWdOSUFEQkZBaUVBMmZaYU1XOStvajNXbzBhdnJmR241S3VrdmczTkE4YkVWV0V4eExRcAphNUVDSUUrMnBpL2lKRitxS1I2RlVRM3pNUGJvTUR3YkxQVzNQRm1vbUV5TkVnajAKLS0tLS1FTkQgQ0VSVElGSUNBVEUgUkVRVUVTVC0tLS0tCg==","signerName":"example.com/robot","usages":["any"],"username":"alice"},"status":{"conditions":[{"type":"Approved","status":"True","lastUpdateTime":"2001-02-03T04:05:06Z","lastTransitionTime":"2001-02-03T04:05:06Z"},{"type":"Denied","status":"True","lastUpdateTime":"2001-02-03T04:05:06Z","lastTransitionTime":"2001-02-03T04:05:06Z"}]}}'}
- etcd: {put: /registry/certificatesigningrequests/stored-a-type-twice, value: '{"apiVersion":"certificates.k8s.io/v1","kind":"CertificateSigningRequest","metadata":{"name":"stored-a-type-twice","uid":"11111111-1111-1111-1111-111111111111","creationTimestamp":"2001-02-03T04:05:06Z"},"spec":{"request":"LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlIaE1JR0lBZ0VBTUNZeEVUQVBCZ05WQkFvTUNHUmxkaTEwWldGdE1SRXdEd1lEVlFRRERBaHliMkp2ZEMweApOekJaTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEEwSUFCTXk2RWIydlFWQUZ6MWlrRysxSHpnT29ybkkyClZ3UXFjSTZyVHkwUnArcHpRQU03SFZvOGpQWTRjTzdJUjUwWFJBdTUwOEtDWUZOTWh2dlNvc1RwbW1tZ0FEQUsKQmdncWhrak9QUVFEQWdOSUFEQkZBaUVBMmZaYU1XOStvajNXbzBhdnJmR241S3VrdmczTkE4YkVWV0V4eExRcAphNUVDSUUrMnBpL2lKRitxS1I2RlVRM3pNUGJvTUR3YkxQVzNQRm1vbUV5TkVnajAKLS0tLS1FTkQgQ0VSVElGSUNBVEUgUkVRVUVTVC0tLS0tCg==","signerName":"example.com/robot","usages":["any"],"username":"alice"},"status":{"conditions":[{"type":"Weird","status":"True","lastUpdateTime":"2001-02-03T04:05:06Z","lastTransitionTime":"2001-02-03T04:05:06Z"},{"type":"Weird","status":"False","lastUpdateTime":"2001-02-03T04:05:06Z","lastTransitionTime":"2001-02-03T04:05:06Z"}]}}'}
- etcd: {put: /registry/certificatesigningrequests/stored-an-empty-type, value: '{"apiVersion":"certificates.k8s.io/v1","kind":"CertificateSigningRequest","metadata":{"name":"stored-an-empty-type","uid":"11111111-1111-1111-1111-111111111111","creationTimestamp":"2001-02-03T04:05:06Z"},"spec":{"request":"LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlIaE1JR0lBZ0VBTUNZeEVUQVBCZ05WQkFvTUNHUmxkaTEwWldGdE1SRXdEd1lEVlFRRERBaHliMkp2ZEMweApOekJaTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEEwSUFCTXk2RWIydlFWQUZ6MWlrRysxSHpnT29ybkkyClZ3UXFjSTZyVHkwUnArcHpRQU03SFZvOGpQWTRjTzdJUjUwWFJBdTUwOEtDWUZOTWh2dlNvc1RwbW1tZ0FEQUsKQmdncWhrak9QUVFEQWdOSUFEQkZBaUVBMmZaYU1XOStvajNXbzBhdnJmR241S3VrdmczTkE4YkVWV0V4eExRcAphNUVDSUUrMnBpL2lKRitxS1I2RlVRM3pNUGJvTUR3YkxQVzNQRm1vbUV5TkVnajAKLS0tLS1FTkQgQ0VSVElGSUNBVEUgUkVRVUVTVC0tLS0tCg==","signerName":"example.com/robot","usages":["any"],"username":"alice"},"status":{"conditions":[{"type":"","status":"True","lastUpdateTime":"2001-02-03T04:05:06Z","lastTransitionTime":"2001-02-03T04:05:06Z"}]}}'}
- etcd: {put: /registry/certificatesigningrequests/stored-no-status, value: '{"apiVersion":"certificates.k8s.io/v1","kind":"CertificateSigningRequest","metadata":{"name":"stored-no-status","uid":"11111111-1111-1111-1111-111111111111","creationTimestamp":"2001-02-03T04:05:06Z"},"spec":{"request":"LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlIaE1JR0lBZ0VBTUNZeEVUQVBCZ05WQkFvTUNHUmxkaTEwWldGdE1SRXdEd1lEVlFRRERBaHliMkp2ZEMweApOekJaTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEEwSUFCTXk2RWIydlFWQUZ6MWlrRysxSHpnT29ybkkyClZ3UXFjSTZyVHkwUnArcHpRQU03SFZvOGpQWTRjTzdJUjUwWFJBdTUwOEtDWUZOTWh2dlNvc1RwbW1tZ0FEQUsKQmdncWhrak9QUVFEQWdOSUFEQkZBaUVBMmZaYU1XOStvajNXbzBhdnJmR241S3VrdmczTkE4YkVWV0V4eExRcAphNUVDSUUrMnBpL2lKRitxS1I2RlVRM3pNUGJvTUR3YkxQVzNQRm1vbUV5TkVnajAKLS0tLS1FTkQgQ0VSVElGSUNBVEUgUkVRVUVTVC0tLS0tCg==","signerName":"example.com/robot","usages":["any"],"username":"alice"},"status":{"conditions":[{"type":"Weird","status":"","lastUpdateTime":"2001-02-03T04:05:06Z","lastTransitionTime":"2001-02-03T04:05:06Z"}]}}'}
- etcd: {put: /registry/certificatesigningrequests/stored-a-status-nobody-knows, value: '{"apiVersion":"certificates.k8s.io/v1","kind":"CertificateSigningRequest","metadata":{"name":"stored-a-status-nobody-knows","uid":"11111111-1111-1111-1111-111111111111","creationTimestamp":"2001-02-03T04:05:06Z"},"spec":{"request":"LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlIaE1JR0lBZ0VBTUNZeEVUQVBCZ05WQkFvTUNHUmxkaTEwWldGdE1SRXdEd1lEVlFRRERBaHliMkp2ZEMweApOekJaTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEEwSUFCTXk2RWIydlFWQUZ6MWlrRysxSHpnT29ybkkyClZ3UXFjSTZyVHkwUnArcHpRQU03SFZvOGpQWTRjTzdJUjUwWFJBdTUwOEtDWUZOTWh2dlNvc1RwbW1tZ0FEQUsKQmdncWhrak9QUVFEQWdOSUFEQkZBaUVBMmZaYU1XOStvajNXbzBhdnJmR241S3VrdmczTkE4YkVWV0V4eExRcAphNUVDSUUrMnBpL2lKRitxS1I2RlVRM3pNUGJvTUR3YkxQVzNQRm1vbUV5TkVnajAKLS0tLS1FTkQgQ0VSVElGSUNBVEUgUkVRVUVTVC0tLS0tCg==","signerName":"example.com/robot","usages":["any"],"username":"alice"},"status":{"conditions":[{"type":"Weird","status":"Maybe","lastUpdateTime":"2001-02-03T04:05:06Z","lastTransitionTime":"2001-02-03T04:05:06Z"}]}}'}
- etcd: {put: /registry/certificatesigningrequests/stored-an-approval-that-is-false, value: '{"apiVersion":"certificates.k8s.io/v1","kind":"CertificateSigningRequest","metadata":{"name":"stored-an-approval-that-is-false","uid":"11111111-1111-1111-1111-111111111111","creationTimestamp":"2001-02-03T04:05:06Z"},"spec":{"request":"LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlIaE1JR0lBZ0VBTUNZeEVUQVBCZ05WQkFvTUNHUmxkaTEwWldGdE1SRXdEd1lEVlFRRERBaHliMkp2ZEMweApOekJaTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEEwSUFCTXk2RWIydlFWQUZ6MWlrRysxSHpnT29ybkkyClZ3UXFjSTZyVHkwUnArcHpRQU03SFZvOGpQWTRjTzdJUjUwWFJBdTUwOEtDWUZOTWh2dlNvc1RwbW1tZ0FEQUsKQmdncWhrak9QUVFEQWdOSUFEQkZBaUVBMmZaYU1XOStvajNXbzBhdnJmR241S3VrdmczTkE4YkVWV0V4eExRcAphNUVDSUUrMnBpL2lKRitxS1I2RlVRM3pNUGJvTUR3YkxQVzNQRm1vbUV5TkVnajAKLS0tLS1FTkQgQ0VSVElGSUNBVEUgUkVRVUVTVC0tLS0tCg==","signerName":"example.com/robot","usages":["any"],"username":"alice"},"status":{"conditions":[{"type":"Approved","status":"False","lastUpdateTime":"2001-02-03T04:05:06Z","lastTransitionTime":"2001-02-03T04:05:06Z"}]}}'}
- etcd: {put: /registry/certificatesigningrequests/stored-an-approval-twice, value: '{"apiVersion":"certificates.k8s.io/v1","kind":"CertificateSigningRequest","metadata":{"name":"stored-an-approval-twice","uid":"11111111-1111-1111-1111-111111111111","creationTimestamp":"2001-02-03T04:05:06Z"},"spec":{"request":"LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlIaE1JR0lBZ0VBTUNZeEVUQVBCZ05WQkFvTUNHUmxkaTEwWldGdE1SRXdEd1lEVlFRRERBaHliMkp2ZEMweApOekJaTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEEwSUFCTXk2RWIydlFWQUZ6MWlrRysxSHpnT29ybkkyClZ3UXFjSTZyVHkwUnArcHpRQU03SFZvOGpQWTRjTzdJUjUwWFJBdTUwOEtDWUZOTWh2dlNvc1RwbW1tZ0FEQUsKQmdncWhrak9QUVFEQWdOSUFEQkZBaUVBMmZaYU1XOStvajNXbzBhdnJmR241S3VrdmczTkE4YkVWV0V4eExRcAphNUVDSUUrMnBpL2lKRitxS1I2RlVRM3pNUGJvTUR3YkxQVzNQRm1vbUV5TkVnajAKLS0tLS1FTkQgQ0VSVElGSUNBVEUgUkVRVUVTVC0tLS0tCg==","signerName":"example.com/robot","usages":["any"],"username":"alice"},"status":{"conditions":[{"type":"Approved","status":"True","lastUpdateTime":"2001-02-03T04:05:06Z","lastTransitionTime":"2001-02-03T04:05:06Z"},{"type":"Approved","status":"True","reason":"b","lastUpdateTime":"2001-02-03T04:05:06Z","lastTransitionTime":"2001-02-03T04:05:06Z"}]}}'}
- etcd: {put: /registry/certificatesigningrequests/stored-a-certificate-that-is-none, value: '{"apiVersion":"certificates.k8s.io/v1","kind":"CertificateSigningRequest","metadata":{"name":"stored-a-certificate-that-is-none","uid":"11111111-1111-1111-1111-111111111111","creationTimestamp":"2001-02-03T04:05:06Z"},"spec":{"request":"LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlIaE1JR0lBZ0VBTUNZeEVUQVBCZ05WQkFvTUNHUmxkaTEwWldGdE1SRXdEd1lEVlFRRERBaHliMkp2ZEMweApOekJaTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEEwSUFCTXk2RWIydlFWQUZ6MWlrRysxSHpnT29ybkkyClZ3UXFjSTZyVHkwUnArcHpRQU03SFZvOGpQWTRjTzdJUjUwWFJBdTUwOEtDWUZOTWh2dlNvc1RwbW1tZ0FEQUsKQmdncWhrak9QUVFEQWdOSUFEQkZBaUVBMmZaYU1XOStvajNXbzBhdnJmR241S3VrdmczTkE4YkVWV0V4eExRcAphNUVDSUUrMnBpL2lKRitxS1I2RlVRM3pNUGJvTUR3YkxQVzNQRm1vbUV5TkVnajAKLS0tLS1FTkQgQ0VSVElGSUNBVEUgUkVRVUVTVC0tLS0tCg==","signerName":"example.com/robot","usages":["any"],"username":"alice"},"status":{"certificate":"dGV4dA=="}}'}
- etcd: {put: /registry/certificatesigningrequests/stored-an-empty-certificate, value: '{"apiVersion":"certificates.k8s.io/v1","kind":"CertificateSigningRequest","metadata":{"name":"stored-an-empty-certificate","uid":"11111111-1111-1111-1111-111111111111","creationTimestamp":"2001-02-03T04:05:06Z"},"spec":{"request":"LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlIaE1JR0lBZ0VBTUNZeEVUQVBCZ05WQkFvTUNHUmxkaTEwWldGdE1SRXdEd1lEVlFRRERBaHliMkp2ZEMweApOekJaTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEEwSUFCTXk2RWIydlFWQUZ6MWlrRysxSHpnT29ybkkyClZ3UXFjSTZyVHkwUnArcHpRQU03SFZvOGpQWTRjTzdJUjUwWFJBdTUwOEtDWUZOTWh2dlNvc1RwbW1tZ0FEQUsKQmdncWhrak9QUVFEQWdOSUFEQkZBaUVBMmZaYU1XOStvajNXbzBhdnJmR241S3VrdmczTkE4YkVWV0V4eExRcAphNUVDSUUrMnBpL2lKRitxS1I2RlVRM3pNUGJvTUR3YkxQVzNQRm1vbUV5TkVnajAKLS0tLS1FTkQgQ0VSVElGSUNBVEUgUkVRVUVTVC0tLS0tCg==","signerName":"example.com/robot","usages":["any"],"username":"alice"},"status":{"certificate":""}}'}
- for:
  - says: approved and denied
    name: stored-approved-and-denied
    change: {conditions: [{type: Denied, status: "True", reason: r}, {type: Approved, status: "True", reason: r}]}
    worse: {conditions: [{type: Approved, status: "True"}]}
  - says: a type twice
    name: stored-a-type-twice
    change: {conditions: [{type: Weird, status: "True"}, {type: Weird, status: "False"}, {type: Weird, status: Unknown}]}
    worse: {conditions: [{type: Weird, status: "True"}, {type: Approved, status: "True"}, {type: Denied, status: "True"}]}
  - says: an empty type
    name: stored-an-empty-type
    change: {conditions: [{type: "", status: "False"}, {type: Failed, status: "True"}]}
    worse: {conditions: [{type: "", status: "True"}, {type: "", status: "True"}]}
  - says: no status
    name: stored-no-status
    change: {conditions: [{type: Weird, status: "True"}]}
    worse: {conditions: [{type: Weird, status: ""}, {type: Odd, status: ""}]}
  - says: a status nobody knows
    name: stored-a-status-nobody-knows
    change: {conditions: []}
    worse: {conditions: [{type: Weird, status: Perhaps}]}
  - says: an approval that is False
    name: stored-an-approval-that-is-false
    change: {conditions: [{type: Approved, status: "True"}]}
    worse: {conditions: [{type: Approved, status: "False"}, {type: Odd, status: "True"}]}
  - says: an approval twice
    name: stored-an-approval-twice
    change: {conditions: [{type: Approved, status: "True", reason: c}, {type: Approved, status: "True", reason: d}]}
    worse: {conditions: [{type: Approved, status: "True"}]}
  - says: a certificate that is none
    name: stored-a-certificate-that-is-none
    change: {certificate: "{b64:robot.cert.pem}"}
    worse: {certificate: "{b64=other text}"}
  - says: an empty certificate
    name: stored-an-empty-certificate
    change: {certificate: "{b64:robot.cert.pem}"}
    worse: {certificate: "{b64=text}"}
  steps:
  - name: "{says}: the columns"
    do: GET {csrs}/{name}?includeObject=None
    accept: table
  - name: "{says}: a label through {at}"
    for: [{at: the object, path: ""}, {at: status, path: /status}, {at: approval, path: /approval}]
    do: PATCH {csrs}/{name}{path}
    type: merge
    body: {metadata: {labels: {a: "{case}"}}}
  - name: "{says}: more faults through {at}"
    for: {at: [status, approval]}
    do: PATCH {csrs}/{name}/{at}
    type: merge
    body: {metadata: {labels: {a: "worse-{at}"}}, status: "{worse}"}
  - name: "{says}: a change through {at}"
    for: {at: [status, approval]}
    do: PATCH {csrs}/{name}/{at}
    type: merge
    body: {metadata: {labels: {a: "{at}"}}, status: "{change}"}

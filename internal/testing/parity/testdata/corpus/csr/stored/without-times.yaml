shows: an approval stored without timestamps blocks /status until /approval fills them in
rows: [csr.conditions, csr.status, csr.approval]
steps:
- etcd: {put: "/registry/certificatesigningrequests/stored-without-times", value: '{"apiVersion":"certificates.k8s.io/v1","kind":"CertificateSigningRequest","metadata":{"name":"stored-without-times","uid":"11111111-1111-1111-1111-111111111111","creationTimestamp":"2001-02-03T04:05:06Z"},"spec":{"request":"LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlIaE1JR0lBZ0VBTUNZeEVUQVBCZ05WQkFvTUNHUmxkaTEwWldGdE1SRXdEd1lEVlFRRERBaHliMkp2ZEMweApOekJaTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEEwSUFCTXk2RWIydlFWQUZ6MWlrRysxSHpnT29ybkkyClZ3UXFjSTZyVHkwUnArcHpRQU03SFZvOGpQWTRjTzdJUjUwWFJBdTUwOEtDWUZOTWh2dlNvc1RwbW1tZ0FEQUsKQmdncWhrak9QUVFEQWdOSUFEQkZBaUVBMmZaYU1XOStvajNXbzBhdnJmR241S3VrdmczTkE4YkVWV0V4eExRcAphNUVDSUUrMnBpL2lKRitxS1I2RlVRM3pNUGJvTUR3YkxQVzNQRm1vbUV5TkVnajAKLS0tLS1FTkQgQ0VSVElGSUNBVEUgUkVRVUVTVC0tLS0tCg==","signerName":"example.com/robot","usages":["any"],"username":"alice"},"status":{"conditions":[{"type":"Approved","status":"True"},{"type":"Weird","status":"True"}]}}'}
- name: a label of the object leaves them out
  do: PATCH {csrs}/stored-without-times
  type: merge
  body: {metadata: {labels: {a: main}}}
- name: status would give it times, which is a change of the approval
  do: PATCH {csrs}/stored-without-times/status
  type: merge
  body: {metadata: {labels: {a: status}}}
- name: a label through approval gives it times
  do: PATCH {csrs}/stored-without-times/approval
  type: merge
  body: {metadata: {labels: {a: approval}}}
- name: now a label can go through status
  do: PATCH {csrs}/stored-without-times/status
  type: merge
  body: {metadata: {labels: {a: status}}}

# A manifest with every removed or deprecated in-tree volume type.
kind: DaemonSet
apiVersion: apps/v1
metadata:
  name: old-volumes
spec:
  selector:
    matchLabels:
      app: old-volumes
  template:
    metadata:
      labels:
        app: old-volumes
    spec:
      containers:
      - name: c
        image: registry.example.com/test/volumes:1
        volumeMounts: [{name: ebs, mountPath: /ebs}, {name: gce, mountPath: /gce}, {name: rbd, mountPath: /rbd}, {name: git, mountPath: /git}]
      volumes:
      - {name: ebs, awsElasticBlockStore: {volumeID: vol-0a1b2c3d, fsType: ext4, partition: 1, readOnly: true}}
      - {name: gce, gcePersistentDisk: {pdName: data-1, fsType: ext4, readOnly: true}}
      - {name: azd, azureDisk: {diskName: d1, diskURI: /subscriptions/s1/resourcegroups/g1/providers/microsoft.compute/disks/d1, cachingMode: ReadOnly, kind: Managed}}
      - {name: azf, azureFile: {secretName: az, shareName: files, readOnly: false}}
      - {name: rbd, rbd: {monitors: ["10.16.154.78:6789", "10.16.154.82:6789"], image: foo, user: admin, pool: kube, keyring: /etc/ceph/keyring, secretRef: {name: ceph-secret}, fsType: ext4, readOnly: true}}
      - {name: cephfs, cephfs: {monitors: ["10.16.154.78:6789"], path: /data, secretFile: /etc/ceph/admin.secret, readOnly: true}}
      - {name: cinder, cinder: {volumeID: "573e024d-5235-49ce-8332-be1576d323f8", fsType: ext4}}
      - {name: fc, fc: {targetWWNs: [50060e801049cfd1, 50060e801049cfd2], lun: 2, fsType: ext4, readOnly: true}}
      - {name: flex, flexVolume: {driver: kubernetes.io/lvm, fsType: ext4, options: {volumeID: vol1, size: 1000m}, secretRef: {name: flex}}}
      - {name: fc2, fc: {wwids: [3600508b400105e210000900000490000]}}
      - {name: flocker2, flocker: {datasetUUID: 7f3c1a2e-8a35-4d26-9b5b-0a6d3f8d8c11}}
      - {name: flocker, flocker: {datasetName: my-flocker-vol}}
      - {name: git, gitRepo: {repository: "https://git.example.com/conf.git", revision: 22f1d8406d464b0c0874075539c1f2e96c253775, directory: .}}
      - {name: gluster, glusterfs: {endpoints: glusterfs-cluster, path: kube_vol, readOnly: true}}
      - {name: iscsi, iscsi: {targetPortal: "10.0.2.15:3260", portals: ["10.0.2.16:3260"], iqn: "iqn.2001-04.com.example:storage.kube.sys1.xyz", lun: 0, iscsiInterface: default, fsType: ext4, readOnly: true, chapAuthDiscovery: true, chapAuthSession: true, secretRef: {name: chap}, initiatorName: "iqn.1996-04.de.suse:linux-host1"}}
      - {name: photon, photonPersistentDisk: {pdID: some-pd, fsType: ext4}}
      - {name: px, portworxVolume: {volumeID: pxvol, fsType: xfs}}
      - {name: quobyte, quobyte: {registry: "10.1.1.1:7861", volume: testVolume, readOnly: false, user: root, group: root, tenant: dev}}
      - {name: sio, scaleIO: {gateway: "https://localhost:443/api", system: scaleio, protectionDomain: sd0, storagePool: sp1, volumeName: vol-0, secretRef: {name: sio-secret}, fsType: xfs, sslEnabled: true, storageMode: ThinProvisioned}}
      - {name: stos, storageos: {volumeName: redis-vol01, volumeNamespace: default, fsType: ext4}}
      - {name: vsphere, vsphereVolume: {volumePath: "[DatastoreName] volumes/myDisk", fsType: ext4, storagePolicyName: gold, storagePolicyID: "42"}}

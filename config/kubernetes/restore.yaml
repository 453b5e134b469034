# Restores a backup into the volume of pod mainstay-1. This file is not part of the base. Copy it, edit the lines marked "Edit", and
# follow "Restore the cluster" in docs/kubernetes.md.
#
# For a restore of all nodes, run `mainstay restore plan --nodes 1,2,3`, and store plan.json in the config map mainstay-plan. Uncomment
# --plan-file, and apply one copy of this file for each node, with its number in the claim's name, the job's name and MAINSTAY_NODE_ID.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  # The StatefulSet uses the claim with this name for pod mainstay-1.
  name: data-mainstay-1
  labels: {app.kubernetes.io/name: mainstay}
spec:
  accessModes: [ReadWriteOnce]
  storageClassName: local-disks  # Edit
  resources:
    requests: {storage: 100Gi}  # Edit
---
apiVersion: batch/v1
kind: Job
metadata:
  name: mainstay-restore
  labels: {app.kubernetes.io/name: mainstay-restore}
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 7400
        runAsGroup: 7400
        fsGroup: 7400
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: restore
          image: registry.example/mainstay:0.10.0  # Edit
          command: [mainstay, restore, cluster]
          args:
            - --from=s3://plant-backups/mainstay  # Edit
            - --s3-endpoint=https://s3.plant.example  # Edit
            - --s3-region=eu-central-1  # Edit
            - --s3-credentials=/etc/mainstay-credentials/s3-credentials
            - --identity=/etc/mainstay-recovery/recovery.key
            # To join as the second region: - --as-region=south
            # To restore all nodes at once: - --plan-file=/etc/mainstay-plan/plan.json
          # These are the settings of node 1. Keep them equal to those of the StatefulSet.
          env:
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - {name: MAINSTAY_NODE_ID, value: "1"}
            - name: MAINSTAY_CLUSTER_PEERS
              value: "1@mainstay-1.mainstay-nodes.$(NAMESPACE).svc:7401/api=mainstay-1.mainstay-nodes.$(NAMESPACE).svc:7400,\
                2@mainstay-2.mainstay-nodes.$(NAMESPACE).svc:7401/api=mainstay-2.mainstay-nodes.$(NAMESPACE).svc:7400,\
                3@mainstay-3.mainstay-nodes.$(NAMESPACE).svc:7401/api=mainstay-3.mainstay-nodes.$(NAMESPACE).svc:7400"
            - {name: MAINSTAY_TLS_CA, value: /etc/mainstay/ca.pem}
            - {name: MAINSTAY_TLS_CERTIFICATE, value: /etc/mainstay/node-$(MAINSTAY_NODE_ID).pem}
            - {name: MAINSTAY_TLS_KEY, value: /etc/mainstay/node-$(MAINSTAY_NODE_ID).key}
            - {name: MAINSTAY_API_TLS_CERTIFICATE, value: /etc/mainstay/api.pem}
            - {name: MAINSTAY_API_TLS_KEY, value: /etc/mainstay/api.key}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/mainstay}
            - {name: secrets, mountPath: /etc/mainstay, readOnly: true}
            - {name: scratch, mountPath: /tmp}
            - {name: credentials, mountPath: /etc/mainstay-credentials, readOnly: true}
            - {name: recovery, mountPath: /etc/mainstay-recovery, readOnly: true}
            - {name: plan, mountPath: /etc/mainstay-plan, readOnly: true}
      volumes:
        - name: data
          persistentVolumeClaim: {claimName: data-mainstay-1}
        - name: secrets
          secret: {secretName: mainstay-certificates, defaultMode: 0440}
        - name: scratch
          emptyDir: {}
        - name: credentials
          secret: {secretName: mainstay-credentials, defaultMode: 0440}
        - name: recovery
          secret: {secretName: mainstay-recovery, defaultMode: 0440}
        - name: plan
          configMap: {name: mainstay-plan, optional: true}

{{- if .Values.restore.enabled }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  # The StatefulSet uses the claim with this name for its first pod, so it must outlive the job.
  name: data-{{ .Release.Name }}-1
  labels: {{ include "mainstay.labels" . }}
  annotations: {helm.sh/resource-policy: keep}
spec:
  {{- include "mainstay.claim" . | nindent 2 }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-restore
  labels: {app.kubernetes.io/name: {{ .Release.Name }}-restore}
spec:
  backoffLimit: 0
  template:
    {{- with .Values.podAnnotations }}
    metadata: {annotations: {{ toJson . }}}
    {{- end }}
    spec:
      {{- include "mainstay.placement" . }}
      restartPolicy: Never
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        {{- include "mainstay.podSecurity" . | nindent 8 }}
      containers:
        - name: restore
          image: {{ include "mainstay.image" . }}
          command: [mainstay, restore, cluster, --identity=/etc/mainstay-recovery/recovery.key]
          args: {{ required "Set `restore.args`, with at least --from." (.Values.restore.args | default nil) | toJson }}
          envFrom:
            - configMapRef: {name: {{ .Release.Name }}-options, optional: true}
          env:
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - {name: MAINSTAY_NODE_ID, value: "1"}
            {{- include "mainstay.variables" . | nindent 12 }}
            {{- /* The restore pauses every adapter and service whose definition it sees. */}}
            {{- if include "mainstay.hasDefinitions" . }}
            - {name: MAINSTAY_SERVICES_DIRECTORY, value: /etc/mainstay-services}
            - {name: MAINSTAY_ADAPTERS_DIRECTORY, value: /etc/mainstay-adapters}
            {{- end }}
          securityContext:
            {{- include "mainstay.containerSecurity" . | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/mainstay}
            - {name: secrets, mountPath: /etc/mainstay, readOnly: true}
            - {name: scratch, mountPath: /tmp}
            - {name: recovery, mountPath: /etc/mainstay-recovery, readOnly: true}
            {{- if include "mainstay.hasDefinitions" . }}
            - {name: services, mountPath: /etc/mainstay-services, readOnly: true}
            - {name: adapters, mountPath: /etc/mainstay-adapters, readOnly: true}
            {{- end }}
            {{- if .Values.credentialsSecret }}
            - {name: credentials, mountPath: /etc/mainstay-credentials, readOnly: true}
            {{- end }}
            {{- range .Values.extraVolumeMounts }}
            - {{ toJson . }}
            {{- end }}
      volumes:
        - {name: data, persistentVolumeClaim: {claimName: data-{{ .Release.Name }}-1}}
        - {name: secrets, secret: {secretName: {{ .Release.Name }}-certificates, defaultMode: 0440}}
        - {name: scratch, emptyDir: {}}
        - {name: recovery, secret: {secretName: {{ .Release.Name }}-recovery, defaultMode: 0440}}
        {{- if include "mainstay.hasDefinitions" . }}
        - {{ include "mainstay.servicesVolume" . }}
        - {name: adapters, configMap: {name: {{ .Release.Name }}-adapters}}
        {{- end }}
        {{- with .Values.credentialsSecret }}
        - {name: credentials, secret: {secretName: {{ quote . }}, defaultMode: 0440}}
        {{- end }}
        {{- range .Values.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
{{- end }}

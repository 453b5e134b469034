{{- define "mainstay.image" -}}
{{ required "Set the value `image` to the Mainstay image in your registry." .Values.image }}
{{- end }}

{{- define "mainstay.labels" -}}
{app.kubernetes.io/name: {{ .Release.Name }}}
{{- end }}

{{- define "mainstay.podSecurity" -}}
runAsNonRoot: true
runAsUser: 7400
runAsGroup: 7400
fsGroup: 7400
fsGroupChangePolicy: OnRootMismatch
seccompProfile: {type: RuntimeDefault}
{{- end }}

{{- define "mainstay.containerSecurity" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
capabilities: {drop: [ALL]}
{{- end }}

{{- define "mainstay.placement" -}}
{{- range $name := list "imagePullSecrets" "nodeSelector" "tolerations" "priorityClassName" }}
{{- with index $.Values $name }}
      {{ $name }}: {{ toJson . }}
{{- end }}
{{- end }}
{{- end }}

{{- define "mainstay.claim" -}}
accessModes: [ReadWriteOnce]
{{- with .Values.storage.className }}
storageClassName: {{ quote . }}
{{- end }}
resources:
  requests: {storage: {{ .Values.storage.size }}}
{{- end }}

{{/* The variables that the nodes and the restore job share. They need NAMESPACE and MAINSTAY_NODE_ID. */}}
{{- define "mainstay.variables" -}}
{{- $peers := list }}
{{- range $node := untilStep 1 (int (add1 .Values.replicas)) 1 }}
{{- $host := printf "%s-%d.%s-nodes.$(NAMESPACE).svc" $.Release.Name $node $.Release.Name }}
{{- $peers = append $peers (printf "%d@%s:7401/api=%s:7400" $node $host $host) }}
{{- end -}}
- name: MAINSTAY_CLUSTER_PEERS
  value: "{{ join ",\\\n    " $peers }}"
- {name: MAINSTAY_TLS_CA, value: /etc/mainstay/ca.pem}
- {name: MAINSTAY_TLS_CERTIFICATE, value: /etc/mainstay/node-$(MAINSTAY_NODE_ID).pem}
- {name: MAINSTAY_TLS_KEY, value: /etc/mainstay/node-$(MAINSTAY_NODE_ID).key}
- {name: MAINSTAY_API_TLS_CERTIFICATE, value: /etc/mainstay/api.pem}
- {name: MAINSTAY_API_TLS_KEY, value: /etc/mainstay/api.key}
{{- end }}

{{/* Not empty if the pods mount definitions. */}}
{{- define "mainstay.hasDefinitions" -}}
{{ if or .Values.services .Values.actors .Values.adapters .Values.backup }}true{{ end }}
{{- end }}

{{- define "mainstay.servicesVolume" -}}
{{- if .Values.actors }}
{{- $items := list }}
{{- range $file, $_ := .Values.actors }}
{{- $items = append $items (dict "key" $file "path" (print "actors/" $file)) }}
{{- end -}}
{name: services, projected: {sources: [
  {{- "" }}{configMap: {name: {{ .Release.Name }}-services}}, {configMap: {name: {{ .Release.Name }}-actors, items: {{ toJson $items }}}}]}}
{{- else -}}
{name: services, configMap: {name: {{ .Release.Name }}-services}}
{{- end }}
{{- end }}

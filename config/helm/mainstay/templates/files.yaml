{{- with .Values.settings }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $.Release.Name }}-options
  labels: {{ include "mainstay.labels" $ }}
data:
  {{- range $name, $value := . }}
  {{- /* Helm reads numbers as floats, and would print a million as 1e+06. */}}
  {{ $name }}: {{ ternary (int64 $value) $value (kindIs "float64" $value) | quote }}
  {{- end }}
{{- end }}
{{- if include "mainstay.hasDefinitions" . }}
{{- $services := deepCopy .Values.services }}
{{- with .Values.backup }}
{{- if hasKey $services "backup.toml" }}
{{- fail "Define the backup service either in `backup` or in `services`, not in both." }}
{{- end }}
{{- /* JSON strings, numbers and lists are valid TOML values. */}}
{{- $lines := list "kind = \"backup\"" "" "[settings]" }}
{{- range $name, $value := . }}
{{- $lines = append $lines (printf "%s = %s" $name (toRawJson $value)) }}
{{- end }}
{{- $_ := set $services "backup.toml" (printf "%s\n" (join "\n" $lines)) }}
{{- end }}
{{- range $name, $files := dict "services" $services "actors" .Values.actors "adapters" .Values.adapters }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $.Release.Name }}-{{ $name }}
  labels: {{ include "mainstay.labels" $ }}
data: {{ toJson $files }}
{{- end }}
{{- end }}

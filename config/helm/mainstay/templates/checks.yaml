{{- /* Rejects mistakes that would lose data or the quorum. This file creates no resource. `helm template` finds nothing with `lookup`. */}}
{{- $name := .Release.Name }}
{{- $namespace := .Release.Namespace }}

{{- /* Kubernetes appends up to 11 characters to the name in a pod label, which can have 63. */}}
{{- if not (and (regexMatch "^[a-z][-a-z0-9]{0,51}$" $name) (kindIs "string" (fromYaml (print "name: " $name)).name)) }}
{{- fail (printf "Choose another release name than %q. The name must start with a letter and have at most 52 letters, digits and hyphens. It must not be a YAML keyword such as \"true\" or \"no\"." $name) }}
{{- end }}

{{- $fixed := list "NODE_ID" "NODE_ZONE" "CLUSTER_PEERS" "TLS_CA" "TLS_CERTIFICATE" "TLS_KEY" "API_TLS_CERTIFICATE" "API_TLS_KEY" }}
{{- $fixed = concat $fixed (list "AUTH_BOOTSTRAP_TOKEN_HASH" "ENDPOINTS" "CA" "DATA_DIRECTORY" "API_LISTEN" "PEER_LISTEN" "PEER_ADVERTISE") }}
{{- if include "mainstay.hasDefinitions" . }}
{{- $fixed = concat $fixed (list "SERVICES_DIRECTORY" "ADAPTERS_DIRECTORY") }}
{{- end }}
{{- range $setting, $_ := .Values.settings }}
{{- if has (trimPrefix "MAINSTAY_" $setting) $fixed }}
{{- fail (printf "Remove %s from `settings`. The chart determines this setting for each pod." $setting) }}
{{- end }}
{{- end }}

{{- $repository := toString (dig "repository" "" (.Values.backup | default dict)) }}
{{- if and $repository (not (contains "://" $repository)) }}
{{- $local := list "data" "scratch" }}
{{- range .Values.extraVolumes }}
{{- if or (hasKey . "emptyDir") (hasKey . "ephemeral") }}
{{- $local = append $local .name }}
{{- end }}
{{- end }}
{{- $lasts := false }}
{{- range .Values.extraVolumeMounts }}
{{- if and (hasPrefix (print (clean .mountPath) "/") (print (clean $repository) "/")) (not (has .name $local)) }}
{{- $lasts = true }}
{{- end }}
{{- end }}
{{- if not $lasts }}
{{- fail (printf "The backup repository %q would be lost with a pod or its volume. Use S3 or SFTP, or mount a shared volume there with `extraVolumeMounts`." $repository) }}
{{- end }}
{{- end }}

{{- $nodes := lookup "apps/v1" "StatefulSet" $namespace $name }}
{{- if .Values.restore.enabled }}
{{- if dig "spec" "replicas" 0 $nodes }}
{{- fail "The cluster is still running. Stop it and delete its volumes before you restore. See \"Restore with Helm\" in docs/kubernetes.md." }}
{{- end }}
{{- else if dig "metadata" "annotations" "mainstay/restoring" "" $nodes }}
{{- if not (dig "status" "succeeded" 0 (lookup "batch/v1" "Job" $namespace (print $name "-restore"))) }}
{{- fail (printf "The job %s-restore has not succeeded, so the pods could form an empty cluster. Wait for the job, or repeat it. See \"Restore with Helm\" in docs/kubernetes.md." $name) }}
{{- end }}
{{- end }}

{{- /* An entry that stayed while its node was added again would let a later reduction pass. */}}
{{- range .Values.removedNodes }}
{{- if le (int .) (int $.Values.replicas) }}
{{- fail (printf "`replicas` is %v, so node %v runs again. Delete it from `removedNodes`." $.Values.replicas .) }}
{{- end }}
{{- end }}

{{- /* The claims show the size of a cluster even while it is stopped or uninstalled. */}}
{{- range $node := untilStep 2 8 1 }}
{{- $claim := printf "data-%s-%d" $name $node }}
{{- if lookup "v1" "PersistentVolumeClaim" $namespace $claim }}
{{- if $.Values.restore.enabled }}
{{- fail (printf "The volume claim %s still exists, and a node with old data cannot join the restored cluster. See \"Restore with Helm\" in docs/kubernetes.md." $claim) }}
{{- else if and (gt $node (int $.Values.replicas)) (not (has (toString $node) (toStrings $.Values.removedNodes))) }}
{{- fail (printf "`replicas` is %v, but node %d has the volume claim %s and may still be a voter. Raise `replicas`, or run `mainstay member remove %d` and add %d to `removedNodes`." $.Values.replicas $node $claim $node $node) }}
{{- end }}
{{- end }}
{{- end }}

apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  labels: {{ include "mainstay.labels" . }}
  {{- if .Values.restore.enabled }}
  annotations: {mainstay/restoring: "true"}
  {{- end }}
spec:
  serviceName: {{ .Release.Name }}-nodes
  replicas: {{ ternary 0 .Values.replicas .Values.restore.enabled }}
  # Pod mainstay-1 is node 1.
  ordinals: {start: 1}
  # Start all pods together, because no node is ready until all of them have formed the cluster.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{ include "mainstay.labels" . }}
  template:
    metadata:
      labels: {{ include "mainstay.labels" . }}
      {{- $annotations := deepCopy (.Values.podAnnotations | default dict) }}
      {{- with .Values.settings }}
      {{- $_ := set $annotations "checksum/settings" (toJson . | sha256sum) }}
      {{- end }}
      {{- with $annotations }}
      annotations: {{ toJson . }}
      {{- end }}
    spec:
      {{- include "mainstay.placement" . }}
      automountServiceAccountToken: false
      # Service link variables start with MAINSTAY_, so the node would mistake them for settings.
      enableServiceLinks: false
      # A pod normally stops within seconds. This period must cover the longest wait of the preStop hook, plus drain.timeout.
      terminationGracePeriodSeconds: 3600
      securityContext:
        {{- include "mainstay.podSecurity" . | nindent 8 }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{ include "mainstay.labels" . }}
      # Spread the pods over zones where the Kubernetes nodes have zone labels.
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          {{- if .Values.zones.required }}
          minDomains: 3
          {{- end }}
          whenUnsatisfiable: {{ ternary "DoNotSchedule" "ScheduleAnyway" .Values.zones.required }}
          labelSelector:
            matchLabels: {{ include "mainstay.labels" . }}
      containers:
        - name: mainstayd
          image: {{ include "mainstay.image" . }}
          {{- if .Values.zones.priorities }}
          command:
            - sh
            - -c
            - |
              case $MAINSTAY_NODE_ZONE in
              {{- range $zone, $priority := .Values.zones.priorities }}
                {{ squote $zone }}) export MAINSTAY_NODE_PRIORITY={{ $priority }} ;;
              {{- end }}
              esac
              exec mainstayd
          {{- end }}
          ports:
            - {name: api, containerPort: 7400}
            - {name: peer, containerPort: 7401}
          # This config map holds settings from docs/configuration.md, under the names of their environment variables.
          # The variables under `env` take priority over it. To change one of those, patch this StatefulSet.
          envFrom:
            - configMapRef: {name: {{ .Release.Name }}-options, optional: true}
          env:
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: MAINSTAY_NODE_ID
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}
            # Kubernetes 1.35 and later copy this label from the Kubernetes node. Without the label, the node has no zone.
            - name: MAINSTAY_NODE_ZONE
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
            {{- include "mainstay.variables" . | nindent 12 }}
            {{- if include "mainstay.hasDefinitions" . }}
            - {name: MAINSTAY_SERVICES_DIRECTORY, value: /etc/mainstay-services}
            - {name: MAINSTAY_ADAPTERS_DIRECTORY, value: /etc/mainstay-adapters}
            {{- end }}
            - name: MAINSTAY_AUTH_BOOTSTRAP_TOKEN_HASH
              valueFrom: {secretKeyRef: {name: {{ .Release.Name }}-token, key: hash, optional: true}}
            # These variables configure the mainstay tool inside the container.
            - {name: MAINSTAY_ENDPOINTS, value: "https://localhost:7400"}
            - {name: MAINSTAY_CA, value: /etc/mainstay/ca.pem}
          startupProbe:
            httpGet: {path: /startupz, port: api, scheme: HTTPS}
            periodSeconds: 2
            failureThreshold: 300
            terminationGracePeriodSeconds: 60
          livenessProbe:
            httpGet: {path: /livez, port: api, scheme: HTTPS}
            timeoutSeconds: 5
            terminationGracePeriodSeconds: 60
          readinessProbe:
            httpGet: {path: /readyz, port: api, scheme: HTTPS}
            periodSeconds: 2
            timeoutSeconds: 2
          lifecycle:
            # Keep serving until Kubernetes has removed the pod from the service. Then wait until the other nodes form a quorum
            # without this one, because a rollout neither obeys the disruption budget nor waits for pods with lower numbers.
            # The Python script ends that wait if the whole cluster stops. If the script fails, the wait continues.
            preStop:
              exec:
                command:
                  - sh
                  - -c
                  - |
                    sleep 5
                    mainstay can-stop --wait 55m --accept-gap &
                    check=$!
                    trap 'kill -KILL $check; exit 0' USR1
                    (python3 -I -c "$1" && kill -USR1 $$) >/dev/null 2>&1 &
                    wait $check
                  - preStop
                  - |
                    {{- .Files.Get "await_cluster_stop.py" | trim | nindent 20 }}
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            {{- include "mainstay.containerSecurity" . | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/mainstay}
            - {name: secrets, mountPath: /etc/mainstay, readOnly: true}
            - {name: scratch, mountPath: /tmp}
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
        - name: secrets
          secret: {secretName: {{ .Release.Name }}-certificates, defaultMode: 0440}
        - name: scratch
          emptyDir: {}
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
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        {{- include "mainstay.claim" . | nindent 8 }}

# Generated from config/helm/mainstay by config/helm/make-base. Do not edit.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: mainstay
  labels: {app.kubernetes.io/name: mainstay}
spec:
  serviceName: mainstay-nodes
  replicas: 3
  # Pod mainstay-1 is node 1.
  ordinals: {start: 1}
  # Start all pods together, because no node is ready until all of them have formed the cluster.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app.kubernetes.io/name: mainstay}
  template:
    metadata:
      labels: {app.kubernetes.io/name: mainstay}
    spec:
      automountServiceAccountToken: false
      # Service link variables start with MAINSTAY_, so the node would mistake them for settings.
      enableServiceLinks: false
      # A pod normally stops within seconds. This period must cover the longest wait of the preStop hook, plus drain.timeout.
      terminationGracePeriodSeconds: 3600
      securityContext:
        runAsNonRoot: true
        runAsUser: 7400
        runAsGroup: 7400
        fsGroup: 7400
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app.kubernetes.io/name: mainstay}
      # Spread the pods over zones where the Kubernetes nodes have zone labels.
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app.kubernetes.io/name: mainstay}
      containers:
        - name: mainstayd
          image: mainstay
          ports:
            - {name: api, containerPort: 7400}
            - {name: peer, containerPort: 7401}
          # This config map holds settings from docs/configuration.md, under the names of their environment variables.
          # The variables under `env` take priority over it. To change one of those, patch this StatefulSet.
          envFrom:
            - configMapRef: {name: mainstay-options, optional: true}
          env:
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: MAINSTAY_NODE_ID
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}
            # Kubernetes 1.35 and later copy this label from the Kubernetes node. Without the label, the node has no zone.
            - name: MAINSTAY_NODE_ZONE
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
            - name: MAINSTAY_CLUSTER_PEERS
              value: "1@mainstay-1.mainstay-nodes.$(NAMESPACE).svc:7401/api=mainstay-1.mainstay-nodes.$(NAMESPACE).svc:7400,\
                2@mainstay-2.mainstay-nodes.$(NAMESPACE).svc:7401/api=mainstay-2.mainstay-nodes.$(NAMESPACE).svc:7400,\
                3@mainstay-3.mainstay-nodes.$(NAMESPACE).svc:7401/api=mainstay-3.mainstay-nodes.$(NAMESPACE).svc:7400"
            - {name: MAINSTAY_TLS_CA, value: /etc/mainstay/ca.pem}
            - {name: MAINSTAY_TLS_CERTIFICATE, value: /etc/mainstay/node-$(MAINSTAY_NODE_ID).pem}
            - {name: MAINSTAY_TLS_KEY, value: /etc/mainstay/node-$(MAINSTAY_NODE_ID).key}
            - {name: MAINSTAY_API_TLS_CERTIFICATE, value: /etc/mainstay/api.pem}
            - {name: MAINSTAY_API_TLS_KEY, value: /etc/mainstay/api.key}
            - name: MAINSTAY_AUTH_BOOTSTRAP_TOKEN_HASH
              valueFrom: {secretKeyRef: {name: mainstay-token, key: hash, optional: true}}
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
                    """Succeeds when the whole cluster is stopping: it was uninstalled, or every pod is terminating or not ready."""
                    import socket
                    import time


                    def exists(name: str) -> bool:
                        """Raises an error if DNS gives no definite answer."""
                        try:
                            return bool(socket.getaddrinfo(name + ".", None))
                        except socket.gaierror as error:
                            if error.errno in (socket.EAI_NONAME, socket.EAI_NODATA):
                                return False
                            raise


                    def is_stopping(pod: str) -> bool:
                        _, service, namespace, domain = pod.split(".", 3)
                        prefix, suffix = service.rsplit("-nodes", 1)
                        nodes, ready, every = (f"{prefix}-{word}{suffix}.{namespace}.{domain}" for word in ("nodes", "ready", "all"))
                        try:
                            return not exists(ready) and (exists(every) or (not exists(nodes) and exists(f"kubernetes.default.{domain}")))
                        except OSError:
                            return False


                    def main() -> None:
                        pod, seconds_left = socket.getfqdn(), 3
                        while seconds_left:
                            time.sleep(1)
                            # A pod that was ready may only have missed a few probes, and DNS often caches that for 30 seconds.
                            seconds_left = seconds_left - 1 if is_stopping(pod) else 40


                    if __name__ == "__main__":
                        main()
          resources:
            requests:
              cpu: "2"
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/mainstay}
            - {name: secrets, mountPath: /etc/mainstay, readOnly: true}
            - {name: scratch, mountPath: /tmp}
      volumes:
        - name: secrets
          secret: {secretName: mainstay-certificates, defaultMode: 0440}
        - name: scratch
          emptyDir: {}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 20Gi}

# Sends client requests to any node that is ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels: {{ include "mainstay.labels" . }}
spec:
  selector: {{ include "mainstay.labels" . }}
  ports:
    - {name: api, port: 7400, targetPort: api}
---
# Gives each node a DNS name, such as mainstay-1.mainstay-nodes. The nodes need these names before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-nodes
  labels: {{ include "mainstay.labels" . }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{ include "mainstay.labels" . }}
  ports:
    - {name: api, port: 7400, targetPort: api}
    - {name: peer, port: 7401, targetPort: peer}
---
# For the preStop hook. This name exists in DNS only while some pod is ready and is not terminating.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-ready
  labels: {{ include "mainstay.labels" . }}
spec:
  clusterIP: None
  selector: {{ include "mainstay.labels" . }}
  ports:
    - {name: peer, port: 7401, targetPort: peer}
---
# DNS gives the same answer for an empty service and a missing one. This name shows the hook that the service above is installed,
# which is not the case during a rollback to the manifests of 0.7.0.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-all
  labels: {{ include "mainstay.labels" . }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{ include "mainstay.labels" . }}
  ports:
    - {name: peer, port: 7401, targetPort: peer}

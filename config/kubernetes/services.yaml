# Generated from config/helm/mainstay by config/helm/make-base. Do not edit.
# Sends client requests to any node that is ready.
apiVersion: v1
kind: Service
metadata:
  name: mainstay
  labels: {app.kubernetes.io/name: mainstay}
spec:
  selector: {app.kubernetes.io/name: mainstay}
  ports:
    - {name: api, port: 7400, targetPort: api}
---
# Gives each node a DNS name, such as mainstay-1.mainstay-nodes. The nodes need these names before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: mainstay-nodes
  labels: {app.kubernetes.io/name: mainstay}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: mainstay}
  ports:
    - {name: api, port: 7400, targetPort: api}
    - {name: peer, port: 7401, targetPort: peer}
---
# For the preStop hook. This name exists in DNS only while some pod is ready and is not terminating.
apiVersion: v1
kind: Service
metadata:
  name: mainstay-ready
  labels: {app.kubernetes.io/name: mainstay}
spec:
  clusterIP: None
  selector: {app.kubernetes.io/name: mainstay}
  ports:
    - {name: peer, port: 7401, targetPort: peer}
---
# DNS gives the same answer for an empty service and a missing one. This name shows the hook that the service above is installed,
# which is not the case during a rollback to the manifests of 0.7.0.
apiVersion: v1
kind: Service
metadata:
  name: mainstay-all
  labels: {app.kubernetes.io/name: mainstay}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: mainstay}
  ports:
    - {name: peer, port: 7401, targetPort: peer}

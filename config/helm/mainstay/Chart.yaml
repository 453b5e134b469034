apiVersion: v2
name: mainstay
description: A highly available record store and integration hub for factories and warehouses
version: 0.10.0
appVersion: 0.10.0
kubeVersion: ">=1.28.0-0"

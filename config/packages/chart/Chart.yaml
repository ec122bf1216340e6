apiVersion: v2
name: lockservice
description: A cell of lockservice, a lock and name service
# A release sets both with `helm package --version --app-version`.
version: 0.0.0
appVersion: latest
# Earlier versions number the pods of a StatefulSet from 0.
kubeVersion: '>=1.27.0-0'

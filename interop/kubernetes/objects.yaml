# Objects that must be the same after all that .ci/kubernetes does to the store.
apiVersion: v1
kind: Namespace
metadata: { name: book }
---
apiVersion: v1
kind: ConfigMap
metadata: { name: settings, namespace: book }
data: { colour: green }
---
apiVersion: v1
kind: Secret
metadata: { name: password, namespace: book }
data: { word: c2VjcmV0 }
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: app, namespace: book }
---
apiVersion: v1
kind: Service
metadata: { name: app, namespace: book }
spec: { selector: { app: web }, ports: [ { port: 80 } ] }
---
apiVersion: v1
kind: ResourceQuota
metadata: { name: pods, namespace: book }
spec: { hard: { pods: "50" } }
---
apiVersion: v1
kind: LimitRange
metadata: { name: memory, namespace: book }
spec: { limits: [ { type: Container, default: { memory: 1Gi } } ] }
---
apiVersion: v1
kind: PersistentVolume
metadata: { name: disk }
spec: { capacity: { storage: 1Gi }, accessModes: [ ReadWriteOnce ], hostPath: { path: /srv } }
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: disk, namespace: book }
spec: { accessModes: [ ReadWriteOnce ], resources: { requests: { storage: 1Gi } } }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: web, namespace: book }
spec:
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec: { containers: [ { name: app, image: app } ] }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: db, namespace: book }
spec:
  serviceName: app
  selector: { matchLabels: { app: db } }
  template:
    metadata: { labels: { app: db } }
    spec: { containers: [ { name: app, image: app } ] }
---
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: agent, namespace: book }
spec:
  selector: { matchLabels: { app: agent } }
  template:
    metadata: { labels: { app: agent } }
    spec: { containers: [ { name: app, image: app } ] }
---
apiVersion: batch/v1
kind: Job
metadata: { name: once, namespace: book }
spec:
  template:
    metadata: { labels: { app: once } }
    spec: { restartPolicy: Never, containers: [ { name: app, image: app } ] }
---
apiVersion: batch/v1
kind: CronJob
metadata: { name: yearly, namespace: book }
spec:
  schedule: 0 0 1 1 *
  suspend: true
  jobTemplate: { spec: { template: { spec: { restartPolicy: Never, containers: [ { name: app, image: app } ] } } } }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: web, namespace: book }
spec: { minAvailable: 1, selector: { matchLabels: { app: web } } }
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: { name: app, namespace: book }
spec: { defaultBackend: { service: { name: app, port: { number: 80 } } } }
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: closed, namespace: book }
spec: { podSelector: {}, policyTypes: [ Ingress ] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: reader, namespace: book }
rules: [ { apiGroups: [ "" ], resources: [ pods ], verbs: [ get ] } ]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: reader, namespace: book }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: reader }
subjects: [ { kind: ServiceAccount, name: app, namespace: book } ]
---
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata: { name: leader, namespace: book }
spec: { holderIdentity: app }
---
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: { name: high }
value: 1000
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: { name: slow }
provisioner: example.com/disk
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: widgets.example.com }
spec:
  group: example.com
  scope: Namespaced
  names: { kind: Widget, plural: widgets }
  versions:
    - name: v1
      served: true
      storage: true
      schema: { openAPIV3Schema: { type: object, x-kubernetes-preserve-unknown-fields: true } }

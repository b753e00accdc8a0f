# A cluster of three members on persistent volumes, with TLS for clients and members.
#
#   dotnet publish impl/cli -c Release -t:PublishContainer -p:ContainerRegistry=registry.example    the image
#   kubectl create secret generic vigil-clients --from-file=ca.crt --from-file=tls.crt --from-file=tls.key
#   kubectl create secret generic vigil-members --from-file=ca.crt --from-file=tls.crt --from-file=tls.key
#   kubectl apply -f deploy/kubernetes/members.yaml
#
# docs/server/securing.md shows how to create certificates. The one in vigil-members is for servers and clients, with the names
# vigil-0.vigil-members, vigil-1.vigil-members and vigil-2.vigil-members. The one in vigil-clients has the same names, the name
# vigil, and any other name that clients use. The secrets can be changed while the members run.
#
# --initial-cluster is only used at the first start. To add a member later, use `vigil member add`; to replace one whose volume
# was lost, remove it first.
apiVersion: v1
kind: Service
metadata:
  name: vigil
  labels:
    app: vigil
spec:
  selector:
    app: vigil
  ports:
    - name: clients
      port: 2379
---
# DNS names of the members, which they need before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: vigil-members
  labels:
    app: vigil
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app: vigil
  ports:
    - name: clients
      port: 2379
    - name: members
      port: 2380
---
# Two of three members are a majority.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: vigil
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: vigil
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: vigil
spec:
  serviceName: vigil-members
  replicas: 3
  # A member only becomes ready when a second one runs.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app: vigil
  template:
    metadata:
      labels:
        app: vigil
    spec:
      enableServiceLinks: false
      # The member transfers its leadership, and finishes pending requests.
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 1654
        runAsGroup: 1654
        fsGroup: 1654
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels:
              app: vigil
      containers:
        - name: vigil
          # Replace the registry and the tag with the values that `dotnet publish` prints.
          image: registry.example/vigil:VERSION
          args:
            - serve
            - --name=$(POD_NAME)
            - --data-dir=/var/lib/vigil/data
            - --listen-client-urls=https://0.0.0.0:2379
            - --advertise-client-urls=https://$(POD_NAME).vigil-members:2379
            - --cert-file=/etc/vigil/clients/tls.crt
            - --key-file=/etc/vigil/clients/tls.key
            - --trusted-ca-file=/etc/vigil/clients/ca.crt
            - --client-cert-auth
            - --listen-peer-urls=https://0.0.0.0:2380
            - --initial-advertise-peer-urls=https://$(POD_NAME).vigil-members:2380
            - --peer-cert-file=/etc/vigil/members/tls.crt
            - --peer-key-file=/etc/vigil/members/tls.key
            - --peer-trusted-ca-file=/etc/vigil/members/ca.crt
            - --peer-client-cert-auth
            - --initial-cluster=vigil-0=https://vigil-0.vigil-members:2380,vigil-1=https://vigil-1.vigil-members:2380,vigil-2=https://vigil-2.vigil-members:2380
            # Probes can't present a certificate.
            - --listen-metrics-urls=http://0.0.0.0:2381
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
          ports:
            - name: clients
              containerPort: 2379
            - name: members
              containerPort: 2380
            - name: pages
              containerPort: 2381
          # Reading a long log takes a while.
          startupProbe:
            httpGet:
              path: /livez
              port: pages
            periodSeconds: 2
            failureThreshold: 150
          livenessProbe:
            httpGet:
              path: /livez
              port: pages
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet:
              path: /readyz
              port: pages
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            requests:
              cpu: "1"
              memory: 2Gi
            limits:
              memory: 6Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: data
              mountPath: /var/lib/vigil
            - name: clients
              mountPath: /etc/vigil/clients
              readOnly: true
            - name: members
              mountPath: /etc/vigil/members
              readOnly: true
            - name: scratch
              mountPath: /tmp
      volumes:
        - name: clients
          secret:
            secretName: vigil-clients
            defaultMode: 0440
        - name: members
          secret:
            secretName: vigil-members
            defaultMode: 0440
        - name: scratch
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 10Gi

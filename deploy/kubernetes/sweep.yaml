# A sweep of ten million executions as an indexed Job: the pod of index i runs shard i+1 of 16.
#
#   docker build -f deploy/kubernetes/Dockerfile -t vigil-sim:1 .    and push it to where the cluster pulls from
#   kubectl apply -f deploy/kubernetes/sweep.yaml
#   kubectl wait --for=condition=complete --timeout=-1s job/vigil-sweep
#   kubectl apply -f deploy/kubernetes/merge.yaml
#   kubectl logs --follow job/vigil-merge
#
# If the Job fails, kubectl wait does not end; `kubectl get job vigil-sweep` shows the failure.
#
# To use more machines, raise completions, parallelism and SHARDS together, and give the sweep a new folder (--out). A Job
# whose pods were lost continues from their saved progress, also after it was deleted and applied again.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: vigil-sweep
spec:
  # Every shard writes its own file, and the merge reads all of them.
  accessModes: [ReadWriteMany]
  resources:
    requests:
      storage: 10Gi
---
apiVersion: batch/v1
kind: Job
metadata:
  name: vigil-sweep
spec:
  completionMode: Indexed
  completions: 16
  parallelism: 16
  # Retries are for lost nodes. A pod that finds a violated property succeeds.
  backoffLimit: 64
  template:
    metadata:
      labels:
        app: vigil-sweep
    spec:
      restartPolicy: OnFailure
      # Time to save the progress; a shard stops after its current execution.
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 1654
        fsGroup: 1654
      containers:
        - name: sim
          image: vigil-sim:1
          args: ["--out", "/sweep/one", "--executions", "10000000", "--seed", "1"]
          env:
            # As many as completions.
            - name: SHARDS
              value: "16"
            # Matches the requested CPU.
            - name: DOTNET_PROCESSOR_COUNT
              value: "1"
          resources:
            requests:
              cpu: "1"
              memory: 512Mi
            limits:
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: sweep
              mountPath: /sweep
            - name: scratch
              mountPath: /tmp
      volumes:
        - name: sweep
          persistentVolumeClaim:
            claimName: vigil-sweep
        - name: scratch
          emptyDir: {}

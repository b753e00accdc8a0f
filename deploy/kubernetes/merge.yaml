# Merges the shards of deploy/kubernetes/sweep.yaml, which says how to run this Job. The Job fails if a property failed: its log
# names the failures, and their schedules are in the volume.
apiVersion: batch/v1
kind: Job
metadata:
  name: vigil-merge
spec:
  # A retry would have the same result.
  backoffLimit: 0
  template:
    metadata:
      labels:
        app: vigil-merge
    spec:
      restartPolicy: Never
      securityContext:
        runAsNonRoot: true
        runAsUser: 1654
        fsGroup: 1654
      containers:
        - name: sim
          image: vigil-sim:1
          command: ["dotnet", "/app/Vigil.Sim.dll"]
          args: ["merge", "/sweep/one", "--out", "/sweep/one/merged.json"]
          resources:
            requests:
              cpu: "1"
              memory: 1Gi
            limits:
              memory: 4Gi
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

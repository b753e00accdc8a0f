apiVersion: example.com/v1
kind: Widget
metadata: { name: first, namespace: book }
spec: { size: 3 }

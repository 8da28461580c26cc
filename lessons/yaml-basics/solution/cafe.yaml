# The settings of a cafe.
apiVersion: v1
kind: ConfigMap
metadata:
  name: cafe
data:
  owner: Maria
  speciality: coffee
  city: Lisbon

// JSON for objects that kubectl generates. Fields are in Go struct order, whereas those of server objects are sorted.

import type { Json } from '../../../base/env/env.ts';

const order = [
  'kind apiVersion metadata name generateName namespace uid resourceVersion generation creationTimestamp labels annotations ownerReferences controller',
  'immutable data binaryData stringData aggregationRule subjects rules roleRef apiGroup value globalDefault description preemptionPolicy',
  'spec scaleTargetRef minReplicas maxReplicas metrics ingressClassName defaultBackend tls hosts secretName host http paths path pathType backend service',
  'schedule timeZone startingDeadlineSeconds concurrencyPolicy suspend jobTemplate successfulJobsHistoryLimit failedJobsHistoryLimit replicas selector matchLabels template strategy minAvailable maxUnavailable hard scopes',
  'containers image command args protocol port targetPort nodePort containerPort ports env resources limits requests imagePullPolicy securityContext stdin stdinOnce tty',
  'restartPolicy dnsPolicy clusterIP type externalIPs sessionAffinity loadBalancerIP externalName number',
  'verbs apiGroups resourceNames nonResourceURLs resource target averageUtilization averageValue status userInfo username groups extra',
]
  .join(' ')
  .split(' ');
const rank = new Map(order.map((name, i) => [name, i]));
const maps = new Set([
  'labels',
  'annotations',
  'matchLabels',
  'data',
  'binaryData',
  'stringData',
  'hard',
  'limits',
  'requests',
]);

/** Unknown fields go last, and the stable sort keeps their order. */
const rankOf = (field: string): number => rank.get(field) ?? order.length;

function reorder(value: Json, field: string): Json {
  if (Array.isArray(value)) return value.map((item) => reorder(item, field));
  if (typeof value !== 'object' || value === null) return value;
  const keys = Object.keys(value);
  if (maps.has(field)) keys.sort();
  else keys.sort((a, b) => rankOf(a) - rankOf(b));
  return Object.fromEntries(keys.map((key) => [key, reorder(value[key]!, key)]));
}

/** An indented document in the order of the types, newline at the end. */
export const toTypedJson = (value: Json): string => `${JSON.stringify(reorder(value, ''), null, 4)}\n`;

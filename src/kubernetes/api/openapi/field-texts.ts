// Descriptions of the fields that reference a type, which have none in generated/descriptions.ts.
//
// Invariant: each describes the field's purpose. Its type has a separate description.

/** "Type.field", or "field" of any type. */
const texts: Readonly<Record<string, string>> = {
  metadata: 'Standard object metadata, such as the name and labels.',
  affinity: "The pod's node affinity, pod affinity and pod anti-affinity rules.",
  clientConfig: 'How the webhook is reached.',
  exec: 'A command to run in the container.',
  fieldRef: 'A field of the pod.',
  httpGet: 'An HTTP GET request to send.',
  involvedObject: 'What the event is about.',
  jobTemplate: 'The template of the Job that is created on each scheduled run.',
  labelSelector: 'A label selector for the objects.',
  lifecycle: 'Hooks that run right after the container starts and before it is stopped.',
  livenessProbe: 'A periodic health check. The container is restarted when it fails.',
  namespaceSelector: 'A label selector for namespaces.',
  nodeAffinity: 'Which nodes the pod may or should run on.',
  objectSelector: 'A label selector for the objects.',
  podAffinity: 'Rules that co-locate this pod with other pods.',
  podAntiAffinity: 'Rules that keep this pod apart from other pods.',
  podSelector: 'A label selector for pods.',
  readinessProbe: 'A periodic readiness check. Services send no traffic to the pod while it fails.',
  regarding: 'What the event is about.',
  resourceFieldRef: "A container's request or limit.",
  resources: 'Requests and limits for CPU, memory and other resources.',
  roleRef: 'The role that is granted. It cannot be changed.',
  rollingUpdate: 'Rolling update parameters: how many pods may be replaced at a time.',
  scaleTargetRef: 'The workload to scale.',
  seLinuxOptions: 'The SELinux context.',
  seccompProfile: 'The system calls that are allowed.',
  securityContext: 'The user, privileges and other security settings to run with.',
  selector: 'A label selector for the objects that it applies to.',
  startupProbe: 'A check that the container has started. Other probes wait until it succeeds.',
  strategy: 'How old pods are replaced by new ones.',
  targetRef: 'The object behind the address.',
  tcpSocket: 'A port to connect to.',
  template: 'The template for new objects.',
  updateStrategy: 'How old pods are replaced by new ones.',
  'DeploymentSpec.template': 'The template from which pods are created.',
  'JobSpec.template': "The template from which the Job's pods are created.",
};

const camelCaseWordEnd = /([a-z0-9])(?=[A-Z])/g;

/** The description of a field, by its parent's Go type name. Undefined if its type's description suffices. */
export function fieldText(goName: string, field: string): string | undefined {
  const owner = goName.replace(camelCaseWordEnd, '$1 ');
  if (field === 'spec') return `The desired state of the ${owner}.`;
  if (field === 'status') return `The last observed state of the ${owner}. It is written by the system.`;
  return texts[`${goName}.${field}`] ?? texts[field];
}

export type Descriptions = Readonly<Record<string, Readonly<Record<string, string>>>>;

/** Descriptions of types (under the key "") and fields. Half a megabyte, so they are loaded on first use. */
export async function loadDescriptions(): Promise<Descriptions> {
  const { descriptionsText } = await import('../generated/descriptions.ts');
  return JSON.parse(descriptionsText) as Descriptions;
}

import type { Deployment, Namespace, PodSpec, SecurityContext } from '../../src/kubernetes/api/generated/types.ts';
import { type Check, isReady, type Look, type Verdict } from '../../src/lessons/check.ts';
import { has, podsOf } from '../_helpers/queries.ts';

type Rule = (context: SecurityContext) => Verdict;

const uploader = (look: Look) => look.get<Deployment>('/apis/apps/v1/namespaces/media/deployments/uploader');

async function enforcedLevel(look: Look): Promise<string | undefined> {
  const namespace = await look.get<Namespace>('/api/v1/namespaces/media');
  return namespace?.metadata.labels?.['pod-security.kubernetes.io/enforce'];
}

const notEnforced = (level: string) =>
  `The namespace media does not enforce ${level}. Set its label pod-security.kubernetes.io/enforce.`;

/** The first violation in any container. A container's settings override the pod's. */
const violation = (spec: PodSpec | undefined, rule: Rule) =>
  spec?.containers
    .map(({ securityContext }) => rule({ ...spec.securityContext, ...securityContext }))
    .find((verdict) => verdict !== true);

/** Passes when the pod template and a ready pod both satisfy the rule. */
async function runsWith(look: Look, rule: Rule): Promise<Verdict> {
  const deployment = await uploader(look);
  if (!deployment) return 'The Deployment uploader does not exist in media. Apply pod-security-uploader.yaml.';
  const problem = violation(deployment.spec?.template.spec, rule);
  if (problem) return problem;
  const pods = await podsOf(look, 'uploader', 'media');
  if (pods.some((pod) => isReady(pod) && !violation(pod.spec, rule))) return true;
  return has(deployment, 'ReplicaFailure')
    ? 'New pods are rejected. Read the FailedCreate Events in media.'
    : 'No pod with these settings is ready yet.';
}

const nonRoot: Rule = ({ runAsUser, runAsNonRoot }) => {
  if (!runAsUser) return 'The pod template does not set runAsUser to a non-zero UID.';
  return runAsNonRoot || 'The pod template does not set runAsNonRoot: true.';
};

const leastPrivilege: Rule = ({ capabilities, allowPrivilegeEscalation, readOnlyRootFilesystem }) => {
  if (!capabilities?.drop?.includes('ALL')) return "The container's capabilities.drop does not contain ALL.";
  if (capabilities.add?.length) return `The container still adds ${capabilities.add.join(', ')}.`;
  if (allowPrivilegeEscalation !== false) return 'The container does not set allowPrivilegeEscalation: false.';
  return readOnlyRootFilesystem || 'The container does not set readOnlyRootFilesystem: true.';
};

const seccomp: Rule = ({ seccompProfile }) =>
  (seccompProfile?.type ?? 'Unconfined') !== 'Unconfined' || 'The pod template does not enable a seccomp profile.';

export const checks: Record<string, Check> = {
  'non-root': (look) => runsWith(look, nonRoot),

  'least-privilege': (look) => runsWith(look, leastPrivilege),

  baseline: async (look) => {
    const level = await enforcedLevel(look);
    if (level !== 'baseline' && level !== 'restricted') return notEnforced('baseline');
    return (
      /\bhost ?pid\b/i.test(look.answer ?? '') || 'That field is not the violation. Read the error of the dry run.'
    );
  },

  restricted: async (look) => {
    if ((await enforcedLevel(look)) !== 'restricted') return notEnforced('restricted');
    // a learner who has already fixed the template cannot cause a rejection
    if ((await runsWith(look, seccomp)) === true) return true;
    return has(await uploader(look), 'ReplicaFailure') || 'No pod has been rejected yet. Delete the uploader pod.';
  },

  compliant: async (look) =>
    (await enforcedLevel(look)) === 'restricted' ? runsWith(look, seccomp) : notEnforced('restricted'),
};

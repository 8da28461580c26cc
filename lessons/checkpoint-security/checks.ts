import type { ClusterRole, Namespace } from '../../src/kubernetes/api/generated/types.ts';
import { compareQuantity } from '../../src/kubernetes/api/quantity.ts';
import { violations } from '../../src/kubernetes/apiserver/admission/plugins/pod-security-checks.ts';
import type { Check, Look } from '../../src/lessons/check.ts';
import { containerWith, goal, hasLabels } from '../_helpers/checkpoint.ts';
import { all, locate, must, read, rolledOut, sameQuantity } from '../_helpers/criteria.ts';
import { forwards, selectsDeployments } from '../_helpers/network.ts';
import { accountUser, allow, grantsExactly, readBindings, tokenVolume } from '../_helpers/rbac.ts';

const namespace = 'bookshop';
const publisher = accountUser(namespace, 'publisher');
const group = 'booksellers';

async function nobodyElseHasAccess(look: Look): Promise<void> {
  for (const { title, subjects, rules } of (await readBindings(look)).filter((each) => each.namespace === namespace)) {
    const other = subjects.find((key) => key !== `User ${publisher.name}` && key !== `Group ${group}`);
    must(!other || rules.length === 0, `The ${title} grants permissions to the ${other}.`);
  }
}

/** Each cap, with the keys that a quota can use for it. */
const caps = [
  { what: 'pods', keys: ['pods', 'count/pods'], wanted: '10' },
  { what: 'reserved CPU', keys: ['requests.cpu', 'cpu'], wanted: '1' },
  { what: 'reserved memory', keys: ['requests.memory', 'memory'], wanted: '512Mi' },
];

export const checks: Record<string, Check> = {
  namespace: goal(async (look) => {
    const found = await look.get<Namespace>(`/api/v1/namespaces/${namespace}`);
    must(found && !found.metadata.deletionTimestamp, `There is no active namespace named ${namespace}.`);
    const {
      'pod-security.kubernetes.io/enforce': level = 'privileged',
      'pod-security.kubernetes.io/enforce-version': version = 'latest',
    } = found.metadata.labels ?? {};
    must(level === 'restricted', `The namespace admits pods at the level ${level}.`);
    // A version with weaker rules finds fewer violations in a pod without any security settings.
    const violationCount = (at: string) => violations(level, at, {}, { containers: [{ name: 'app' }] }).length;
    must(violationCount(version) === violationCount('latest'), `The namespace applies the weaker rules of ${version}.`);
  }),

  quota: goal(async (look) => {
    const quotas = await all(look, 'ResourceQuota');
    must(quotas.length > 0, `Nothing caps the totals of the namespace ${namespace}.`);
    for (const { metadata, spec } of quotas)
      must(!spec?.scopes?.length && !spec?.scopeSelector, `The quota ${metadata.name} counts only some pods.`);
    const entries = quotas.flatMap(({ spec }) => Object.entries(spec?.hard ?? {}));
    for (const [key] of entries)
      must(
        caps.some(({ keys }) => keys.includes(key)),
        `The quota caps ${key}, which is not part of the share.`,
      );
    for (const { what, keys, wanted } of caps) {
      const amounts = entries.flatMap(([key, amount]) => (keys.includes(key) ? [amount] : []));
      const [lowest] = amounts.sort(compareQuantity);
      sameQuantity(`The cap on ${what}`, lowest, wanted);
    }
  }, namespace),

  defaults: goal(async (look) => {
    const items = (await all(look, 'LimitRange')).flatMap(({ spec }) => spec?.limits ?? []);
    const containers = items.filter(({ type }) => type === 'Container');
    must(containers.length > 0, `Nothing in ${namespace} gives containers default resources.`);
    for (const item of items) {
      const [limited] = Object.keys({ ...item.default, ...item.max, ...item.maxLimitRequestRatio });
      must(!limited || item.type === 'PersistentVolumeClaim', `A container gets, or needs, a limit for ${limited}.`);
    }
    for (const [name, wanted] of Object.entries({ cpu: '25m', memory: '32Mi' })) {
      const amounts = containers.flatMap(({ defaultRequest }) => defaultRequest?.[name] ?? []);
      const what = `The ${name} reserved by default`;
      // At least one LimitRange must set the default, and all that do must agree.
      sameQuantity(what, amounts[0], wanted);
      for (const amount of amounts) sameQuantity(what, amount, wanted);
      for (const { min } of items)
        must(
          compareQuantity(min?.[name] ?? 0, wanted) <= 0,
          `A pod with less ${name} than ${min?.[name]} is rejected.`,
        );
    }
  }, namespace),

  storefront: goal(async (look) => {
    const subject = 'The Deployment storefront';
    const { template } = (await read(look, 'Deployment', 'storefront')).spec;
    const pod = template.spec!;
    hasLabels(subject, template, 'storefront');
    const container = containerWith(subject, pod, 'nginx-unprivileged');
    const reasons = violations('restricted', 'latest', template.metadata ?? {}, pod).map(({ reason }) => reason);
    must(reasons.length === 0, `The pod template violates the restricted level: ${reasons.join(', ')}.`);
    for (const { name, securityContext } of [...pod.containers, ...(pod.initContainers ?? [])])
      must(securityContext?.readOnlyRootFilesystem, `The container ${name} can change the files of its image.`);
    // On a hollow node, nginx would not crash.
    const { mount, volume } = locate(pod, container, '/tmp');
    must(
      !mount.readOnly && (volume.emptyDir ?? volume.ephemeral ?? volume.persistentVolumeClaim),
      '/tmp is read-only.',
    );
    const secrets = await all(look, 'Secret');
    for (const each of await rolledOut(look, 'storefront', 2))
      must(!tokenVolume(each, secrets), `The pod ${each.metadata.name} has an API token.`);
    await selectsDeployments(look, 'storefront', 'storefront');
    await forwards(look, 'storefront', 80, 8080);
  }, namespace),

  publisher: goal(async (look) => {
    await read(look, 'ServiceAccount', 'publisher');
    const rules = [
      { apiGroups: [''], resources: ['configmaps'], resourceNames: ['shop-pages'], verbs: ['get', 'patch'] },
      ...allow(['list', 'watch'], 'deployments', 'apps'),
    ];
    grantsExactly(await readBindings(look), publisher, { namespace, rules });
    await nobodyElseHasAccess(look);
  }, namespace),

  support: goal(async (look) => {
    const { rules = [] } = (await look.get<ClusterRole>('/apis/rbac.authorization.k8s.io/v1/clusterroles/view')) ?? {};
    const member = { name: `A member of ${group}`, groups: [group] };
    grantsExactly(await readBindings(look), member, { namespace, rules }, `Group ${group}`);
    await nobodyElseHasAccess(look);
  }),
};

import { cleanPath } from '../../../src/base/files/path.ts';
import { messageOf } from '../../../src/base/lib/errors.ts';
import { CommandLine } from '../../../src/cluster/static-control-plane/flags/command-line.ts';
import type { Pod } from '../../../src/kubernetes/api/generated/types.ts';
import { parseYamlValue } from '../../../src/kubernetes/api/serializer/yaml-parser.ts';
import { parsePolicy } from '../../../src/kubernetes/apiserver/audit/parse-policy.ts';
import { type AuditRule, ruleFor } from '../../../src/kubernetes/apiserver/audit/policy.ts';
import type { UserInfo } from '../../../src/kubernetes/apiserver/request/context.ts';
import type { RequestInfo } from '../../../src/kubernetes/apiserver/request/request-info.ts';
import { componentsRun, nodeFile } from '../../_helpers/control-plane.ts';
import { criterion, locate, must, same, saved } from '../../_helpers/criteria.ts';

const policyFile = '/etc/kubernetes/audit-policy.yaml';
const writes = ['create', 'update', 'patch', 'delete'];
const user = (name: string, ...groups: string[]): UserInfo => ({ name, uid: '', groups, extra: {} });

/** Every kind of request that the rules or the task distinguish. */
function* requests(rules: AuditRule[], ns: string, target: { group: string; resource: string }) {
  const selectors = rules.flatMap(({ resources = [] }) => resources);
  const named = selectors.flatMap(({ group = '', resources = ['others'] }) =>
    resources.map((each) => ({ group, resource: each.split('/')[0]! })),
  );
  const kinds = [target, ...['secrets', 'pods'].map((resource) => ({ group: '', resource })), ...named];
  const base = { isResource: true, path: '', version: 'v1', name: 'any', subresource: '', rest: '' };
  for (const verb of [...writes, 'get', 'list', 'watch']) {
    for (const namespace of new Set([ns, 'default', '', ...rules.flatMap(({ namespaces = [] }) => namespaces)]))
      for (const kind of kinds) yield { ...base, ...kind, verb, namespace } satisfies RequestInfo;
    for (const path of ['/healthz', ...rules.flatMap(({ nonResourceURLs = [] }) => nonResourceURLs)])
      yield { ...base, isResource: false, path, group: '', resource: '', verb, namespace: '' };
  }
}

function expectedLevel({ isSecret, isWriteToTarget }: { isSecret: boolean; isWriteToTarget: boolean }): string {
  if (isSecret) return 'Metadata';
  return isWriteToTarget ? 'RequestResponse' : 'None';
}

export const checks = {
  policy: criterion(async (look, { ns = '', 'target.group': group = '', 'target.resource': resource = '' }) => {
    const policy = await parsePolicy(await nodeFile(look, 'controlplane', policyFile), () => {}).catch(messageOf);
    must(typeof policy !== 'string', `The policy is invalid: ${policy}`);
    const users = policy.rules.flatMap(({ users = [], userGroups = [] }) => [
      ...users.map((name) => user(name)),
      user('member', ...userGroups),
    ]);
    for (const info of requests(policy.rules, ns, { group, resource })) {
      const isTarget = info.group === group && info.resource === resource && info.namespace === ns;
      const isSecret = info.group === '' && info.resource === 'secrets';
      const wanted = expectedLevel({ isSecret, isWriteToTarget: isTarget && writes.includes(info.verb) });
      const scope = info.namespace && ` in ${info.namespace}`;
      const what = `${info.verb} ${info.resource || info.path}${scope}`;
      for (const each of [user('anyone'), ...users]) {
        const { level, omitStages = [] } = ruleFor(policy, info, each);
        must(level === wanted, `The level of "${what}" is ${level}; expected ${wanted}.`);
        if (level === 'None') continue;
        must(omitStages.includes('RequestReceived'), `"${what}" is logged at the stage RequestReceived.`);
        must(!omitStages.includes('ResponseComplete'), `"${what}" is not logged at the stage ResponseComplete.`);
      }
    }
  }),
  flags: criterion(async (look, { ns, days, backups }) => {
    componentsRun(look);
    const manifest = await nodeFile(look, 'controlplane', '/etc/kubernetes/manifests/kube-apiserver.yaml');
    const { spec } = parseYamlValue(manifest) as Pod;
    const container = spec.containers[0]!;
    const [, ...args] = [...(container.command ?? []), ...(container.args ?? [])];
    const flags = new CommandLine('kube-apiserver', args);
    for (const [flag, wanted] of Object.entries({ 'policy-file': policyFile, 'log-path': `/opt/${ns}/audit.log` })) {
      const path = flags.string(`audit-${flag}`);
      must(path, `The API server has no --audit-${flag}.`);
      const { volume, inVolume } = locate(spec, container, path);
      must(volume.hostPath, `${path} is not on a hostPath volume.`);
      same(`The node's file for --audit-${flag}`, cleanPath(`${volume.hostPath.path}/${inVolume}`), wanted);
    }
    same('--audit-log-maxage', flags.string('audit-log-maxage'), days);
    same('--audit-log-maxbackup', flags.string('audit-log-maxbackup'), backups);
  }),
  event: criterion(async (look, { ns, secret }) => {
    const id = (await saved(look, 'audit-id.txt')).replaceAll('"', '');
    const lines = (await nodeFile(look, 'controlplane', `/opt/${ns}/audit.log`)).split('\n');
    // Both log formats quote the ID, the verb and the URI.
    const event = lines.find((line) => line.includes(`"auditID":"${id}"`) || line.includes(` id="${id}"`));
    must(event, `The audit log has no event with the ID ${id}.`);
    must(
      event.includes('"get"') && new RegExp(`/namespaces/${ns}/secrets/${secret}["?]`).test(event),
      `The request ${id} is not a get of the Secret ${secret}.`,
    );
  }),
};

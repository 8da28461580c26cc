import type { Secret } from '../../../src/kubernetes/api/generated/types.ts';
import { clusterObject, nodeIsReady } from '../../_helpers/control-plane.ts';
import { criterion, must } from '../../_helpers/criteria.ts';

const bootstrapToken = /^[a-z0-9]{6}\.[a-z0-9]{16}$/;
const tenthOfHourMs = 360_000;

/** Such as "1.5 hours", or "unlimited" for a token without an expiration. */
function lifetimeOf({ metadata, data }: Secret): string {
  const milliseconds = Date.parse(atob(data?.expiration ?? '')) - Date.parse(metadata.creationTimestamp ?? '');
  if (!milliseconds) return 'unlimited';
  const tenths = Math.round(milliseconds / tenthOfHourMs);
  return `${tenths / 10} hours`;
}

function isWellFormed({ metadata, data }: Secret): boolean {
  const [id, secret] = ['token-id', 'token-secret'].map((key) => atob(data?.[key] ?? ''));
  return metadata.name === `bootstrap-token-${id}` && bootstrapToken.test(`${id}.${secret}`);
}

export const checks = {
  token: criterion(async (look, { ns, hours }) => {
    const tokens = (await look.list<Secret>('/api/v1/namespaces/kube-system/secrets')).filter(
      ({ type, data }) => type === 'bootstrap.kubernetes.io/token' && atob(data?.description ?? '') === ns,
    );
    must(tokens.length > 0, `No bootstrap token has the description ${ns}.`);
    const lifetimes = tokens.filter(isWellFormed).map(lifetimeOf);
    must(lifetimes.length > 0, 'The Secret is not a valid token: check its name, token-id and token-secret.');
    must(lifetimes.includes(`${hours} hours`), `The token's lifetime is ${lifetimes[0]}; expected ${hours} hours.`);
  }),
  joined: criterion(async (look, { node2 }) => {
    await nodeIsReady(look, node2);
    const { labels = {} } = (await clusterObject(look, 'Node', node2)).metadata;
    must(!('node-role.kubernetes.io/control-plane' in labels), `${node2} is labelled as a control-plane node.`);
  }),
};

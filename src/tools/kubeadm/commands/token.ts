// `kubeadm token`: bootstrap tokens, which are Secrets in kube-system.

import { bool, duration, strings, text } from '../../../base/command/flags.ts';
import { alignTabs } from '../../../base/command/tabwriter.ts';
import { pick } from '../../../base/env/random.ts';
import { systemRandom } from '../../../base/env/system-random.ts';
import { textOfBase64 } from '../../../base/lib/encoding/base64.ts';
import { toYaml } from '../../../base/lib/encoding/yaml.ts';
import { wrapError } from '../../../base/lib/errors.ts';
import { nodeTokenGroup } from '../../../cluster/kubeadm-files/objects.ts';
import type { Secret } from '../../../kubernetes/api/generated/types.ts';
import { shortHumanDuration } from '../../../kubernetes/api/human-duration.ts';
import { formatTime } from '../../../kubernetes/api/time.ts';
import type { Command } from '../../kubectl/cli/command.ts';
import { isReason } from '../../kubectl/cli/errors.ts';
import type { Kube } from '../../kubectl/kube.ts';
import type { ApiClient } from '../../kubectl/rest/client.ts';
import { parseToken, readClusterInfo, tokenPattern } from './discovery.ts';
import { requirePreset } from './host.ts';

const secrets = '/api/v1/namespaces/kube-system/secrets';
const type = 'bootstrap.kubernetes.io/token';
const knownUsages = ['authentication', 'signing'];
const tokenOrId = /^(?<id>[a-z0-9]{6})(\.[a-z0-9]{16})?$/;

const randomPart = (length: number) =>
  Array.from({ length }, () => pick(systemRandom, [...'0123456789abcdefghijklmnopqrstuvwxyz'])).join('');
const idLength = 6;
const secretLength = 16;
export const randomToken = () => `${randomPart(idLength)}.${randomPart(secretLength)}`;

/** `ttl`: milliseconds, or 0 for no expiry. Resolves with the Secret's metadata. */
export async function createToken(
  { io }: Kube,
  client: ApiClient,
  { token = randomToken(), description = '', ttl = 0, usages = knownUsages, groups = [nodeTokenGroup] },
) {
  const { id, key } = parseToken(token);
  const badUsages = usages.filter((usage) => !knownUsages.includes(usage));
  if (badUsages.length > 0) {
    throw new Error(`invalid bootstrap token usage string: ${badUsages}, valid usage options: ${knownUsages}`);
  }
  const groupPattern = /^system:bootstrappers:[a-z0-9:-]{0,255}[a-z0-9]$/;
  for (const group of groups) {
    if (!groupPattern.test(group)) {
      throw new Error(`bootstrap group "${group}" is invalid (must match ${groupPattern.source})`);
    }
  }

  const stringData = {
    'token-id': id,
    'token-secret': key,
    description: description || undefined,
    expiration: ttl > 0 ? formatTime(io.clock.now() + ttl) : undefined,
    'auth-extra-groups': groups.join() || undefined,
    ...Object.fromEntries(usages.map((usage) => [`usage-bootstrap-${usage}`, 'true'])),
  };
  const body = { apiVersion: 'v1', kind: 'Secret', metadata: { name: `bootstrap-token-${id}` }, type, stringData };
  const { metadata } = await client.json<Secret>(secrets, { method: 'POST', body }).catch((error) => {
    throw isReason(error, 'AlreadyExists') ? new Error(`a token with id "${id}" already exists`) : error;
  });
  return { ...body.metadata, uid: metadata?.uid };
}

const create: Command = {
  use: 'create [token]',
  short: 'Create a bootstrap token on the server',
  flags: [
    text('certificate-key', 'With --print-join-command, print the command for a control-plane node'),
    text('description', 'What the token is for'),
    strings('groups', 'Extra groups that the token authenticates as', { default: nodeTokenGroup }),
    bool('print-join-command', "Print the whole 'kubeadm join' command instead of the token"),
    duration('ttl', 'The time until the token is deleted; 0 for never', { default: '24h0m0s' }),
    strings('usages', 'What the token can be used for', { default: 'signing,authentication' }),
  ],
  async run({ kube, flags, args: [token = randomToken()] }) {
    requirePreset(kube.io);
    const key = flags.string('certificate-key');
    if (key && !flags.bool('print-join-command')) {
      throw new Error('cannot use --certificate-key without --print-join-command');
    }

    const info = flags.bool('print-join-command') ? await readClusterInfo(kube.client) : undefined;
    await createToken(kube, kube.client, {
      token,
      description: flags.string('description'),
      ttl: flags.duration('ttl'),
      usages: flags.list('usages'),
      groups: flags.list('groups'),
    });

    if (info) {
      const { host } = new URL(info.server);
      const controlPlaneFlags = key ? `--control-plane --certificate-key ${key}` : '';
      kube.out(
        `kubeadm join ${host} --token ${token} --discovery-token-ca-cert-hash ${info.hash} ${controlPlaneFlags}\n`,
      );
    } else {
      kube.out(`${token}\n`);
    }
    return 0;
  },
};

function describe({ data = {} }: Secret) {
  const field = (name: string) => textOfBase64(data[name] ?? '');
  return {
    kind: 'BootstrapToken',
    apiVersion: 'output.kubeadm.k8s.io/v1alpha3',
    token: `${field('token-id')}.${field('token-secret')}`,
    ...(field('description') && { description: field('description') }),
    ...(field('expiration') && { expires: field('expiration') }),
    usages: knownUsages.filter((usage) => field(`usage-bootstrap-${usage}`) === 'true'),
    groups: field('auth-extra-groups').split(',').filter(Boolean),
  };
}

function tokenTable(tokens: ReturnType<typeof describe>[], now: number): string {
  let table = 'TOKEN\tTTL\tEXPIRES\tUSAGES\tDESCRIPTION\tEXTRA GROUPS\n';
  for (const { token, expires, usages, description, groups } of tokens) {
    const ttl = expires ? shortHumanDuration(Date.parse(expires) - now) : '<forever>';
    const cells = [token, ttl, expires ?? '<never>', usages.join(), description, groups.join()];
    const row = cells.map((cell) => cell || '<none>').join('\t');
    table += `${row}\n`;
  }
  return alignTabs(table, { minWidth: 10, padding: 3 });
}

const list: Command = {
  use: 'list',
  short: 'List the bootstrap tokens on the server',
  flags: [text('output', 'One of text, json and yaml', { short: 'o', default: 'text' })],
  async run({ kube, flags }) {
    requirePreset(kube.io);
    const { items } = await kube.client.json<{ items: Secret[] }>(secrets, {
      query: { fieldSelector: `type=${type}` },
    });
    const tokens = items.map(describe);
    const format = flags.string('output');
    if (format === 'json') {
      kube.out(tokens.map((each) => `${JSON.stringify(each, null, 4)}\n`).join(''));
    } else if (format === 'yaml') {
      kube.out(tokens.map((each) => toYaml(each)).join('---\n'));
    } else if (format !== 'text') {
      throw new Error(`the output format "${format}" is not supported here; use text, json or yaml`);
    } else if (tokens.length > 0) {
      kube.out(tokenTable(tokens, kube.io.clock.now()));
    }
    return 0;
  },
};

const remove: Command = {
  use: 'delete [token-value] ...',
  short: 'Delete bootstrap tokens, given in full or by ID',
  async run({ kube, args }) {
    requirePreset(kube.io);
    const forms = String.raw`${tokenPattern} or "\\A([a-z0-9]{6})\\z"`;
    if (args.length === 0) throw new Error(`missing argument; 'token delete' is missing token of form ${forms}`);
    for (const arg of args) {
      const id = tokenOrId.exec(arg)?.groups?.['id'];
      if (!id) throw new Error(`given token didn't match pattern ${forms}`);
      await kube.client
        .json(`${secrets}/bootstrap-token-${id}`, { method: 'DELETE' })
        .catch(wrapError(`failed to delete bootstrap token "${id}"`));
      kube.out(`bootstrap token "${id}" deleted\n`);
    }
    return 0;
  },
};

const generate: Command = {
  use: 'generate',
  short: 'Print a random token without creating it on the server',
  async run({ kube }) {
    kube.out(`${randomToken()}\n`);
  },
};

export const token: Command = {
  use: 'token',
  short: 'Manage bootstrap tokens',
  commands: [create, remove, generate, list],
};

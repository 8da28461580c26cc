// The registry credentials in ~/.docker/config.json, and the subcommands that change them.

import { bool, text } from '../../../base/command/flags.ts';
import { base64OfBytes, textOfBase64 } from '../../../base/lib/encoding/base64.ts';
import { collect, toBytes } from '../../../base/lib/encoding/bytes.ts';
import { attempt, messageOf, withErrorContext } from '../../../base/lib/errors.ts';
import { localhostPortOf } from '../../../kubernetes/api/localhost-service.ts';
import type { Logins } from '../../../nodes/dockerd/api.ts';
import type { Context, DockerCommand } from '../client.ts';
import { promptLine } from '../prompt.ts';
import { hintAfter, publicRegistryError, tlsVerifyFlag } from '../registry-hints.ts';

interface DockerConfigFile {
  auths?: Record<string, { auth?: string; username?: string; password?: string } | null>;
}

function configPath({ io }: Context): string {
  const { DOCKER_CONFIG, HOME = '' } = io.environment();
  const directory = DOCKER_CONFIG || `${HOME}/.docker`;
  return `${directory}/config.json`;
}

/** Rejects if the file is malformed, so that a login does not overwrite it. */
async function readConfig(context: Context): Promise<DockerConfigFile> {
  const path = configPath(context);
  const content = new TextDecoder().decode(await context.io.files.read(path)).trim();
  const isObject = (value: unknown) => typeof value === 'object' && !Array.isArray(value);
  return withErrorContext(`parsing config file (${path})`, () => {
    const config = JSON.parse(content || '{}') ?? {};
    if (!isObject(config) || !isObject(config.auths ?? {})) throw new Error('it and its "auths" must be objects');
    return config;
  });
}

const writeConfig = (context: Context, config: DockerConfigFile) =>
  context.io.files.write(configPath(context), `${JSON.stringify(config, null, '\t')}\n`, {
    mode: 0o600,
    parents: true,
  });

/** "localhost:5000" of "http://localhost:5000/v2/". */
const serverHost = (server: string) => server.replace(/^https?:\/\//, '').replace(/\/.*/, '');

const credentialPair = /^(?<username>[^:]*):(?<password>.*)$/s;

/** Reads the stored logins for registries on localhost. A malformed file gives a warning, as in Docker. */
export async function readLogins(context: Context): Promise<Logins> {
  const config = await readConfig(context).catch((error) => context.io.stderr(`WARNING: ${messageOf(error)}\n`));
  const logins: Logins = {};
  for (const [server, entry] of Object.entries(config?.auths ?? {})) {
    const pair = entry?.auth ? attempt(() => textOfBase64(entry.auth ?? '')) : undefined;
    const decoded = credentialPair.exec(pair ?? '')?.groups;
    const { username, password } = decoded ?? entry ?? {};
    const host = serverHost(server);
    if (username && password && localhostPortOf(host)) logins[host] = { username, password };
  }
  return logins;
}

async function readCredentials(context: Context, host: string) {
  const { flags, io, podman } = context;
  let username = flags.string('username');
  let password = flags.string('password');
  if (flags.bool('password-stdin')) {
    if (password) throw new Error('--password and --password-stdin are mutually exclusive');
    if (!username) throw new Error('Must provide --username with --password-stdin');
    password = new TextDecoder().decode(io.stdin && (await collect(io.stdin))).replace(/\r?\n$/, '');
  } else if (password && !podman) {
    io.stderr('WARNING! Using --password via the CLI is insecure. Use --password-stdin.\n');
  }

  const stored = username || password ? undefined : (await readLogins(context))[host];
  if (stored) {
    io.stdout('Authenticating with existing credentials...\n');
    return stored;
  }

  if (!flags.bool('password-stdin')) {
    if (!(username && password) && !io.tty) {
      throw new Error('Cannot perform an interactive login from a non TTY device');
    }
    username ||= (await promptLine(io, 'Username: ')).trim();
    if (!username) throw new Error('Non-null Username Required');
    const hidden = true;
    password ||= await promptLine(io, 'Password: ', hidden);
  }
  if (!password) throw new Error('Password Required');
  return { username, password };
}

export const login: DockerCommand = {
  use: 'login [SERVER]',
  short: 'Log in to a registry on localhost',
  arity: [0, 1],
  flags: [
    text('username', 'Username', { short: 'u' }),
    text('password', 'Password', { short: 'p' }),
    bool('password-stdin', 'Read the password from standard input'),
    tlsVerifyFlag,
  ],
  async action(context) {
    const { io, daemon, podman } = context;
    const host = serverHost(context.args[0] ?? 'docker.io');
    if (!localhostPortOf(host)) {
      throw publicRegistryError(
        `log in to ${host}`,
        'Pods can use the images that you build without a push, so no login is needed. Do not type a real password here.',
        'docker login localhost:5000',
      );
    }
    const config = await readConfig(context);
    const credentials = await readCredentials(context, host);
    await daemon.call('login', host, credentials).catch(async (error) => {
      await hintAfter(context, host, messageOf(error));
      throw error;
    });
    const auth = base64OfBytes(toBytes(`${credentials.username}:${credentials.password}`));
    await writeConfig(context, { ...config, auths: { ...withoutHost(config, host), [host]: { auth } } });
    if (!podman) io.stderr(`\nWARNING! Your credentials are stored unencrypted in '${configPath(context)}'.\n\n`);
    io.stdout(`Login Succeeded${podman ? '!' : ''}\n`);
  },
};

const withoutHost = ({ auths }: DockerConfigFile, host: string) =>
  Object.fromEntries(Object.entries(auths ?? {}).filter(([server]) => serverHost(server) !== host));

export const logout: DockerCommand = {
  use: 'logout [SERVER]',
  short: 'Log out from a registry',
  arity: [0, 1],
  async action(context) {
    const { io, podman } = context;
    const [server = 'https://index.docker.io/v1/'] = context.args;
    const config = await readConfig(context);
    const auths = withoutHost(config, serverHost(server));
    if (Object.keys(auths).length < Object.keys(config.auths ?? {}).length) {
      await writeConfig(context, { ...config, auths });
    } else if (podman) throw new Error(`not logged into ${server}`);
    io.stdout(`${podman ? 'Removed' : 'Removing'} login credentials for ${server}\n`);
  },
};

// Generators of `kubectl create` for configuration and accounts: namespaces, config maps, secrets, service accounts.

import { CliError } from '../../../base/command/errors.ts';
import { array, bool, type FlagSpec, text } from '../../../base/command/flags.ts';
import { loadModule } from '../../../base/env/load-module.ts';
import { toBytes } from '../../../base/lib/encoding/bytes.ts';
import { pemBlockError } from '../../../base/lib/tls/pem-blocks.ts';
import type { CommandContext } from '../cli/command.ts';
import { HintedError } from '../cli/errors.ts';
import { appendedHash } from '../kustomize/hash.ts';
import type { KubeObject } from '../object.ts';
import { configMapData, readDataSources, secretData, toBase64 } from '../resource/data-sources.ts';
import type { Generator } from './create.ts';

const filesFlag = array('from-file', 'A file, key=file, or a folder whose files become keys.');
const sources: FlagSpec[] = [
  array('from-literal', 'A key and literal value: mykey=somevalue.'),
  filesFlag,
  array('from-env-file', 'A file of key=value lines.'),
];

const hashFlag = bool('append-hash', 'Append a hash of the content to the name.');

/** With --append-hash, appends a content hash to the name. */
async function named(context: CommandContext, object: KubeObject): Promise<KubeObject> {
  if (context.flags.bool('append-hash')) object.metadata.name = `${object.metadata.name}-${await appendedHash(object)}`;
  return object;
}

const readSources = ({ kube, flags }: CommandContext, owner: string) =>
  readDataSources(
    kube.io,
    {
      files: flags.list('from-file'),
      literals: flags.list('from-literal'),
      envFiles: flags.list('from-env-file'),
    },
    owner,
  );

function checkSources({ flags }: CommandContext): void {
  const has = (flag: string) => flags.list(flag).length > 0;
  if (has('from-env-file') && (has('from-file') || has('from-literal'))) {
    throw new CliError('from-env-file cannot be combined with from-file or from-literal');
  }
}

const configMap: Generator = {
  use: 'configmap NAME [--from-file=[key=]source] [--from-literal=key1=value1] [--dry-run=server|client|none]',
  aliases: ['cm'],
  short: 'Create a config map from a local file, directory or literal value',
  namespaced: true,
  flags: [...sources, hashFlag],
  async make(context, name) {
    checkSources(context);
    const data = configMapData(await readSources(context, ` in Data for ConfigMap ${JSON.stringify(name)}`));
    return await named(context, { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, ...data });
  },
};

const secret: Generator = {
  use: 'secret (docker-registry | generic | tls)',
  short: 'Create a secret using a specified subcommand',
  namespaced: true,
  flags: [],
  generators: [
    {
      use: 'docker-registry NAME --docker-username=user --docker-password=password --docker-email=email [--docker-server=string] [--from-file=[key=]source] [--dry-run=server|client|none]',
      short: 'Create a secret for use with a Docker registry',
      namespaced: true,
      flags: [
        hashFlag,
        text('docker-username', 'Username for Docker registry authentication'),
        text('docker-password', 'Password for Docker registry authentication'),
        text('docker-email', 'Email for Docker registry'),
        text('docker-server', 'Server location for Docker registry', { default: 'https://index.docker.io/v1/' }),
        filesFlag,
      ],
      async make(context, name) {
        const { flags } = context;
        const toSecret = (data: { data?: { [key: string]: string } }) =>
          named(context, {
            apiVersion: 'v1',
            kind: 'Secret',
            metadata: { name },
            type: 'kubernetes.io/dockerconfigjson',
            ...data,
          });
        if (flags.list('from-file').length > 0) {
          // A file without a key name is stored under .dockerconfigjson.
          const files = flags
            .list('from-file')
            .map((file) => (file.includes('=') ? file : `.dockerconfigjson=${file}`));
          return await toSecret(
            secretData(await readDataSources(context.kube.io, { files, literals: [], envFiles: [] }, '')),
          );
        }
        const username = flags.string('docker-username');
        const password = flags.string('docker-password');
        if (!username || !password)
          throw new CliError(
            'either --from-file or the combination of --docker-username, --docker-password and --docker-server is required',
          );
        const email = flags.string('docker-email');
        const auth = toBase64(toBytes(`${username}:${password}`));
        const content = {
          auths: { [flags.string('docker-server')]: { username, password, ...(email ? { email } : {}), auth } },
        };
        return await toSecret({ data: { '.dockerconfigjson': toBase64(toBytes(JSON.stringify(content))) } });
      },
    },
    {
      use: 'generic NAME [--type=string] [--from-file=[key=]source] [--from-literal=key1=value1] [--dry-run=server|client|none]',
      short: 'Create a secret from a local file, directory, or literal value',
      namespaced: true,
      flags: [...sources, hashFlag, text('type', 'The type of secret to create')],
      async make(context, name) {
        checkSources(context);
        const type = context.flags.string('type');
        return await named(context, {
          apiVersion: 'v1',
          kind: 'Secret',
          metadata: { name },
          ...secretData(await readSources(context, '')),
          ...(type ? { type } : {}),
        });
      },
    },
    {
      use: 'tls NAME --cert=path/to/cert/file --key=path/to/key/file [--dry-run=server|client|none]',
      short: 'Create a TLS secret',
      namespaced: true,
      flags: [
        hashFlag,
        text('cert', 'Path to PEM encoded public key certificate.'),
        text('key', 'Path to private key associated with given certificate.'),
      ],
      async make(context, name) {
        const { kube, flags } = context;
        const read = async (flag: string) => {
          const file = flags.string(flag);
          if (!file) throw new CliError('key and cert must be specified');
          const content = await kube.io.files.read(file);
          if (content === undefined)
            throw new CliError(`Cannot read file ${file}, open ${file}: no such file or directory`);
          return toBytes(content);
        };
        const cert = await read('cert');
        const key = await read('key');
        const pair = { cert: new TextDecoder().decode(cert), key: new TextDecoder().decode(key) };
        const error = pemBlockError(pair.cert, pair.key);
        if (error) throw new CliError(error);
        const problem = (await loadModule(() => import('../../../base/lib/tls/index.ts'))).keyPairError(pair);
        // Other problems may be key types that only Go supports.
        if (problem?.includes('does not match'))
          throw new HintedError(`tls: ${problem}`, 'Pass the key for which this certificate was issued.');
        return await named(context, {
          apiVersion: 'v1',
          kind: 'Secret',
          metadata: { name },
          type: 'kubernetes.io/tls',
          data: { 'tls.crt': toBase64(cert), 'tls.key': toBase64(key) },
        });
      },
    },
  ],
};

const namespace: Generator = {
  use: 'namespace NAME [--dry-run=server|client|none]',
  aliases: ['ns'],
  short: 'Create a namespace with the specified name',
  namespaced: false,
  flags: [],
  make: (_context, name) => ({ apiVersion: 'v1', kind: 'Namespace', metadata: { name }, spec: {}, status: {} }),
};

const serviceAccount: Generator = {
  use: 'serviceaccount NAME [--dry-run=server|client|none]',
  aliases: ['sa'],
  short: 'Create a service account with the specified name',
  namespaced: true,
  flags: [],
  make: (_context, name) => ({ apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name } }),
};

export const configGenerators: Generator[] = [configMap, namespace, secret, serviceAccount];

// Reads a context's server and credentials from a kubeconfig, as client-go's clientcmd does.
//
// Invariants: paths are relative to the file; unsupported features (auth providers, proxies) cause an error.

import { readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, resolve } from 'node:path';
import { createSecureContext, type SecureContextOptions } from 'node:tls';
import { decodeText } from '../../../base/lib/encoding/unicode.ts';
import { messageOf, withErrorContext } from '../../../base/lib/errors.ts';
import { isObject } from '../../../base/lib/is-object.ts';
import { parseYamlValue } from '../../../kubernetes/api/serializer/yaml-parser.ts';
import { readExecConfig } from './exec-config.ts';
import { ExecPlugin } from './exec-plugin.ts';

export interface ClusterAccess {
  context: string;
  cluster: string;
  user: string;
  namespace?: string | undefined;
  /** Its path is a prefix for every request. */
  server: URL;
  /** How the server's certificate is verified. */
  trust: { ca?: string; servername?: string; rejectUnauthorized?: false };
  /** The user's certificate. */
  certificate: { cert?: string; key?: string };
  /** Headers with the user's token or password. Read on each call, because token files are rotated. */
  credentials(): Record<string, string>;
  /** The source of credentials for a user who has none of the above. */
  plugin?: ExecPlugin | undefined;
  /** Impersonation headers. */
  impersonation: [string, string][];
}

type Fields = Record<string, unknown>;
const textOf = (fields: Fields, name: string): string | undefined => {
  const value = fields[name];
  return typeof value === 'string' && value !== '' ? value : undefined;
};

function entriesOf(config: Fields, list: string): Fields[] {
  const entries = config[list];
  return Array.isArray(entries) ? entries.filter(isObject) : [];
}

/** Looks up the cluster or user that a context refers to. */
function referencedEntry(
  config: Fields,
  list: 'clusters' | 'users',
  name: string | undefined,
  context: string,
): Fields {
  const what = list.slice(0, -1);
  if (name === undefined) throw new Error(`its context "${context}" names no ${what}`);
  const found = entriesOf(config, list).find((entry) => entry['name'] === name);
  if (!found) throw new Error(`its context "${context}" names the ${what} "${name}", which is not in it`);
  const fields = found[what];
  return isObject(fields) ? fields : {};
}

function read(file: string): Fields {
  let config: unknown;
  try {
    config = parseYamlValue(decodeText(readFileSync(file)));
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT') throw new Error('there is no such file');
    if (code === 'EISDIR') throw new Error('it is a directory');
    if (code === 'EACCES') throw new Error('permission denied');
    throw new Error(`it is not YAML: ${messageOf(error).split('\n', 1)[0]}`);
  }
  if (!isObject(config) || (config['kind'] !== undefined && config['kind'] !== 'Config') || !config['contexts'])
    throw new Error('it is not a kubeconfig');
  return config;
}

/** The scheme defaults to HTTP unless TLS is configured (client-go's DefaultServerURL). */
function serverOf(text: string, secure: boolean): URL {
  const defaultScheme = secure ? 'https' : 'http';
  const hasScheme = /^[a-z]+:\/\//i.test(text);
  const full = hasScheme ? text : `${defaultScheme}://${text}`;
  const url = URL.canParse(full) ? new URL(full) : undefined;
  if (!url || !/^https?:$/.test(url.protocol)) throw new Error(`its server "${text}" is not a valid URL`);
  return url;
}

function impersonationOf(user: Fields): [string, string][] {
  const as = textOf(user, 'as');
  const uid = textOf(user, 'as-uid');
  const groups = Array.isArray(user['as-groups']) ? user['as-groups'] : [];
  const extra = isObject(user['as-user-extra']) ? Object.entries(user['as-user-extra']) : [];

  const headers: [string, string][] = [];
  if (as) headers.push(['impersonate-user', as]);
  if (uid) headers.push(['impersonate-uid', uid]);
  for (const group of groups) headers.push(['impersonate-group', String(group)]);
  for (const [name, given] of extra) {
    const values = Array.isArray(given) ? given : [given];
    for (const value of values) {
      const key = encodeURIComponent(name.toLowerCase());
      headers.push([`impersonate-extra-${key}`, String(value)]);
    }
  }
  return headers;
}

/** Reads the connection settings of `context`, or of the current context. Throws if they are invalid. */
export function readAccess(file: string, context?: string): ClusterAccess {
  try {
    // Shells do not expand the ~ in --kubeconfig=~/.kube/config.
    const path = resolve(file.replace(/^~(?=\/)/, homedir()));
    return accessIn(read(path), dirname(path), context);
  } catch (error) {
    throw new Error(`--kubeconfig=${file}: ${messageOf(error)}`);
  }
}

function accessIn(config: Fields, folder: string, requested: string | undefined): ClusterAccess {
  const contexts = entriesOf(config, 'contexts');
  const known = contexts.map((each) => `"${each['name']}"`).join(', ');
  const name = requested ?? textOf(config, 'current-context');
  if (name === undefined)
    throw new Error(`it has no current context: choose one with --context from: ${known || 'none'}`);
  const found = contexts.find((each) => each['name'] === name);
  if (!found) throw new Error(`it has no context "${name}", only ${known || 'none'}`);
  const context = isObject(found['context']) ? found['context'] : {};
  const cluster = referencedEntry(config, 'clusters', textOf(context, 'cluster'), name);
  // Without a user, requests are anonymous.
  const user = context['user'] ? referencedEntry(config, 'users', textOf(context, 'user'), name) : {};
  if (user['auth-provider'])
    throw new Error(
      `its user "${context['user']}" gets its credentials from a provider, which Drydock does not run: create a kubeconfig with an exec plugin, a token (kubectl create token NAME) or a certificate`,
    );
  if (cluster['proxy-url']) throw new Error('its cluster is behind a proxy (proxy-url), which Drydock does not use');

  const fileOf = (path: string) => resolve(folder, path);
  /** The content of `x-data`, else that of the file `x`. */
  const pemOf = (fields: Fields, field: string): string | undefined => {
    const data = textOf(fields, `${field}-data`);
    const path = textOf(fields, field);
    if (data !== undefined) return Buffer.from(data, 'base64').toString();
    return path === undefined ? undefined : readFileSync(fileOf(path), 'utf8');
  };
  const ca = pemOf(cluster, 'certificate-authority');
  const cert = pemOf(user, 'client-certificate');
  const key = pemOf(user, 'client-key');
  const insecure = cluster['insecure-skip-tls-verify'] === true;
  const servername = textOf(cluster, 'tls-server-name');

  const trust: ClusterAccess['trust'] = {};
  if (ca) trust.ca = ca;
  if (servername) trust.servername = servername;
  if (insecure) trust.rejectUnauthorized = false;
  const certificate: ClusterAccess['certificate'] = {};
  if (cert) certificate.cert = cert;
  if (key) certificate.key = key;
  validateTls(ca ? { ca } : {}, 'its certificate-authority');
  validateTls(certificate, `the certificate and key of its user "${context['user']}"`);
  const server = serverOf(textOf(cluster, 'server') ?? 'localhost:8080', insecure || Boolean(ca ?? cert));

  const token = textOf(user, 'token');
  const tokenFile = textOf(user, 'tokenFile');
  const username = textOf(user, 'username');
  const password = textOf(user, 'password') ?? '';
  const basic = username ? Buffer.from(`${username}:${password}`).toString('base64') : undefined;
  const credentials = (): Record<string, string> => {
    const bearer = tokenFile ? readFileSync(fileOf(tokenFile), 'utf8').trim() : token;
    if (bearer) return { authorization: `Bearer ${bearer}` };
    return basic ? { authorization: `Basic ${basic}` } : {};
  };
  const hasCredentials = Boolean(credentials()['authorization'] || cert);
  return {
    context: name,
    cluster: String(context['cluster']),
    user: String(context['user'] ?? ''),
    namespace: textOf(context, 'namespace'),
    server,
    trust,
    certificate,
    credentials,
    plugin:
      user['exec'] && !hasCredentials ? new ExecPlugin(readExecConfig(user['exec'], folder, cluster, ca)) : undefined,
    impersonation: impersonationOf(user),
  };
}

function validateTls(context: SecureContextOptions, what: string): void {
  withErrorContext(`${what} cannot be used`, () => createSecureContext(context));
}

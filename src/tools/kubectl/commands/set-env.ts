// kubectl set env.

import { CliError } from '../../../base/command/errors.ts';
import { array, bool, strings, text } from '../../../base/command/flags.ts';
import { textOfBase64 } from '../../../base/lib/encoding/base64.ts';
import type { EnvVar } from '../../../kubernetes/api/generated/types.ts';
import { apiPath } from '../../../kubernetes/api/paths.ts';
import type { Command } from '../cli/command.ts';
import { throwAll } from '../cli/errors.ts';
import type { Kube } from '../kube.ts';
import { asJson, at } from '../object.ts';
import { findPath } from '../print/jsonpath.ts';
import { fetchInfos, filenamesOf, type Info } from '../resource/builder.ts';
import { readText } from '../resource/files.ts';
import { matchingContainers, podSpec } from '../resource/pod-spec.ts';
import { setFlags, update } from './set-update.ts';

const envRemoval = /^[A-Za-z_]\w*-$/;
const envAssignment = /^[\w.-]+=/;

export const env: Command = {
  use: 'env RESOURCE/NAME KEY_1=VAL_1 ... KEY_N=VAL_N',
  short: 'Update environment variables on a pod template',
  arguments: 'workload',
  flags: [
    ...setFlags,
    text('containers', 'The names of containers in the selected pod templates to change - may use wildcards', {
      short: 'c',
      default: '*',
    }),
    array('env', 'Specify a key-value pair for an environment variable to set into each container.', { short: 'e' }),
    text('from', 'The name of a resource from which to inject environment variables'),
    text('prefix', 'Prefix to append to variable names'),
    strings('keys', 'Comma-separated list of keys to import from specified resource'),
    bool('list', 'If true, display the environment and any changes in the standard format.'),
    bool('resolve', 'If true, show secret or configmap references when listing variables.'),
    bool('overwrite', 'If true, allow environment to be overwritten.', { default: 'true' }),
  ],
  async run(context) {
    const { kube, flags, args } = context;
    const first = args.findIndex((arg) => arg === '-' || envAssignment.test(arg) || envRemoval.test(arg));
    const targets = first < 0 ? args : args.slice(0, first);
    const changeArgs = first < 0 ? [] : args.slice(first);
    const isChange = (each: string) => each.includes('=') || each.endsWith('-');
    if (!changeArgs.every(isChange))
      throw new CliError(`all resources must be specified before environment changes: ${args.join(' ')}`);
    const unknown = flags.list('env').find((each) => !isChange(each));
    if (unknown !== undefined) throw new CliError(`unknown environment variable: ${unknown}`);
    const given = [...changeArgs, ...flags.list('env')];
    const lines = given.includes('-') ? (await readText(kube.io, '-')).split(/\r?\n/) : [];
    const piped = lines.map((line) => line.replace(/#.*/, '')).filter((line) => line.includes('='));
    const changes = given.flatMap((each) => (each === '-' ? piped : each));
    if (targets.length === 0 && filenamesOf(flags).length === 0)
      throw new CliError('one or more resources must be specified as <resource> <name> or <resource>/<name>');
    const from = flags.string('from');
    const additions: EnvVar[] = changes
      .filter((each) => each.includes('='))
      .map((each) => ({
        name: flags.string('prefix') + each.slice(0, each.indexOf('=')),
        value: each.slice(each.indexOf('=') + 1),
      }));
    const removals = changes.filter((each) => !each.includes('=')).map((each) => each.slice(0, -1));
    if (from) {
      const { infos, errors } = await fetchInfos(kube, { args: [from] });
      throwAll(errors);
      for (const { object, name } of infos) {
        const wanted = flags.list('keys');
        for (const key of Object.keys((object['data'] ?? {}) as object).sort()) {
          if (wanted.length > 0 && !wanted.includes(key)) continue;
          const upper = key.toUpperCase().replace(/[^A-Z0-9_]/g, '_');
          const variable = `${flags.string('prefix')}${upper}`;
          if (upper !== key) kube.err(`Warning: key ${key} transferred to ${upper}\n`);
          additions.push({
            name: variable,
            valueFrom: object.kind === 'Secret' ? { secretKeyRef: { name, key } } : { configMapKeyRef: { name, key } },
          });
        }
      }
    }
    return await update(context, targets, 'env updated', async (object, info) => {
      const spec = podSpec(object);
      const containers = matchingContainers(spec, flags.string('containers'));
      if (containers.length === 0) {
        kube.err(
          `warning: ${object.kind}/${info.name} does not have any containers matching ${JSON.stringify(flags.string('containers'))}\n`,
        );
        return;
      }
      for (const container of containers) {
        const list = (container.env ?? []).filter((each) => !removals.includes(each.name));
        for (const addition of additions) {
          const at = list.findIndex((each) => each.name === addition.name);
          if (at >= 0 && !flags.bool('overwrite'))
            throw new CliError(
              `'${addition.name}' already has a value (${list[at]!.value ?? ''}), and --overwrite is false`,
            );
          if (at >= 0) list[at] = addition;
          else list.push(addition);
        }
        if (list.length > 0 || container.env) container.env = list;
        if (flags.bool('list')) {
          kube.out(`# ${info.resource.kind} ${info.name}, container ${container.name}\n`);
          for (const each of list) {
            const value =
              each.valueFrom && flags.bool('resolve') ? await resolveReference(kube, info, each) : each.value;
            kube.out(
              each.valueFrom && value === undefined
                ? `# ${each.name} from ${describeSource(each)}\n`
                : `${each.name}=${value ?? ''}\n`,
            );
          }
        }
      }
    });
  },
};

/** The value behind a reference to a ConfigMap, a Secret or a field of the object. */
async function resolveReference(
  kube: Kube,
  { namespace, object }: Info,
  { valueFrom }: EnvVar,
): Promise<string | undefined> {
  const read = async (kind: string, { name = '', key }: { name?: string; key: string }) =>
    at(await kube.client.json(apiPath`/api/v1/namespaces/${namespace || kube.namespace}/${kind}/${name}`), 'data', key);
  if (valueFrom?.configMapKeyRef) return String((await read('configmaps', valueFrom.configMapKeyRef)) ?? '');
  if (valueFrom?.secretKeyRef) return textOfBase64(String((await read('secrets', valueFrom.secretKeyRef)) ?? ''));
  if (valueFrom?.fieldRef) return findPath(valueFrom.fieldRef.fieldPath, asJson(object)).map(String).join(' ');
  return undefined;
}

function describeSource({ valueFrom }: EnvVar): string {
  if (valueFrom?.configMapKeyRef)
    return `configmap ${valueFrom.configMapKeyRef.name ?? ''}, key ${valueFrom.configMapKeyRef.key}`;
  if (valueFrom?.secretKeyRef) return `secret ${valueFrom.secretKeyRef.name ?? ''}, key ${valueFrom.secretKeyRef.key}`;
  if (valueFrom?.fieldRef) return `field path ${valueFrom.fieldRef.fieldPath}`;
  return `resource ${valueFrom?.resourceFieldRef?.resource ?? ''}`;
}

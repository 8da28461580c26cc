// Parses a KubeSchedulerConfiguration. Upstream: app/options/configfile.go and apis/config/{v1,validation}.
//
// Invariant: fields without effect are rejected, except process settings (connection, profiling, leader election).

import { joinErrors } from '../../../base/lib/errors.ts';
import { isObject } from '../../../base/lib/is-object.ts';
import {
  duplicate,
  type FieldErrorList,
  type FieldPath,
  invalid,
  path,
  renderError,
  required,
} from '../../api/field-error.ts';
import { findType } from '../../api/schema/schema.ts';
import { DecodeError, decodeTyped, strictDecodingError } from '../../api/serializer/decode.ts';
import { parseDocument } from '../../api/serializer/documents.ts';
import { validateArgs } from './args.ts';
import type { PluginArgs, Profile, SchedulerConfiguration } from './configuration.ts';
import { type ExtenderDocument, extendersOf, ignoredResources } from './extenders.ts';
import { type PluginSets, resolvePlugins } from './resolve.ts';
import './schema.ts';

const group = 'kubescheduler.config.k8s.io';
const version = `${group}/v1`;

interface ConfigurationDocument {
  parallelism?: number;
  percentageOfNodesToScore?: number;
  podInitialBackoffSeconds?: number;
  podMaxBackoffSeconds?: number;
  profiles?: ProfileDocument[];
  extenders?: ExtenderDocument[];
}

interface ProfileDocument {
  schedulerName?: string;
  percentageOfNodesToScore?: number;
  plugins?: PluginSets;
  pluginConfig?: { name?: string; args?: unknown }[];
}

/** Throws an Error that lists every invalid field. */
export function readSchedulerConfiguration(text: string): SchedulerConfiguration {
  const { value, strictErrors } = parseDocument(text, 'yaml');
  if (!isObject(value) || !value['kind']) throw new Error("Object 'Kind' is missing");
  const kind = String(value['kind']);
  const apiVersion = String(value['apiVersion'] ?? '');
  if (apiVersion !== version || kind !== 'KubeSchedulerConfiguration')
    throw new Error(`no kind ${JSON.stringify(kind)} is registered for version ${JSON.stringify(apiVersion)}`);
  const document = decode<ConfigurationDocument>(kind, value, strictErrors);
  const errors: string[] = [];
  const { extenders: listed = [] } = document;
  const fieldErrors: FieldErrorList = [];
  const extenders = extendersOf(listed, fieldErrors);
  const configuration = { ...timesOf(document, errors), profiles: profilesOf(document, errors), extenders };
  errors.push(...fieldErrors.map(renderError));
  if (errors.length > 0) throw new Error(joinErrors(errors));
  return configuration;
}

function decode<T>(type: string, value: unknown, before: readonly string[] = []): T {
  const { object, strictErrors } = decodeTyped<T>(type, value);
  const errors = [...before, ...strictErrors];
  if (errors.length > 0) throw new DecodeError(strictDecodingError(errors));
  return object;
}

function timesOf(document: ConfigurationDocument, errors: string[]) {
  const { parallelism = 16, podInitialBackoffSeconds: initial = 1, podMaxBackoffSeconds: max = 10 } = document;
  const fieldErrors: FieldErrorList = [];
  if (parallelism <= 0)
    fieldErrors.push(invalid(path('parallelism'), parallelism, 'should be an integer value greater than zero'));
  checkPercentage(fieldErrors, path('percentageOfNodesToScore'), document.percentageOfNodesToScore);
  if (initial <= 0) fieldErrors.push(invalid(path('podInitialBackoffSeconds'), initial, 'must be greater than 0'));
  if (max < initial)
    fieldErrors.push(
      invalid(path('podMaxBackoffSeconds'), max, 'must be greater than or equal to PodInitialBackoffSeconds'),
    );
  errors.push(...fieldErrors.map(renderError));
  return { initialBackoff: initial * 1000, maxBackoff: max * 1000 };
}

function checkPercentage(errors: FieldErrorList, at: FieldPath, share = 0): void {
  if (share < 0 || share > 100) errors.push(invalid(at, share, 'not in valid range [0-100]'));
}

function profilesOf(
  { profiles = [], percentageOfNodesToScore = 0, extenders = [] }: ConfigurationDocument,
  errors: string[],
) {
  const given = profiles.length > 0 ? profiles : [{}];
  const names: string[] = [];
  return given.map((profile, i): Profile => {
    const at = path('profiles').index(i);
    const fieldErrors: FieldErrorList = [];
    const { schedulerName = given.length === 1 ? 'default-scheduler' : '' } = profile;
    if (schedulerName === '') fieldErrors.push(required(at.child('schedulerName')));
    checkPercentage(fieldErrors, at.child('percentageOfNodesToScore'), profile.percentageOfNodesToScore);
    const args = argsOf(profile, i, fieldErrors);
    const ignored = ignoredResources(extenders);
    if (ignored.length > 0) {
      const { ignoredResources: own = [], ...fit } = args.NodeResourcesFit ?? {};
      args.NodeResourcesFit = { ...fit, ignoredResources: [...own, ...ignored] };
    }
    const first = names.indexOf(schedulerName);
    if (first >= 0)
      fieldErrors.push(
        duplicate(at.child('schedulerName'), path('profiles').index(first).child('schedulerName').toString()),
      );
    names.push(schedulerName);
    errors.push(...fieldErrors.map(renderError));
    return {
      schedulerName,
      percentageOfNodesToScore: profile.percentageOfNodesToScore ?? percentageOfNodesToScore,
      plugins: resolvePlugins(profile.plugins ?? {}, schedulerName, at.toString(), errors),
      args,
    };
  });
}

function argsOf({ pluginConfig = [] }: ProfileDocument, profile: number, errors: FieldErrorList): PluginArgs {
  const out: Record<string, unknown> = {};
  for (const [i, { name = '', args }] of pluginConfig.entries()) {
    const at = path('profiles').index(profile).child('pluginConfig').index(i);
    if (Object.hasOwn(out, name)) errors.push(duplicate(at, name));
    const type = `${name}Args`;
    if (!findType(type)) {
      errors.push(invalid(at.child('name'), name, 'takes no arguments'));
      continue;
    }
    const where = `decoding .profiles[${profile}].pluginConfig[${i}]`;
    if (isObject(args) && (args['kind'] ?? type) !== type)
      throw new Error(
        `${where}: args for plugin ${name} were not of type ${type}.${group}, got ${args['kind']}.${group}`,
      );
    try {
      out[name] = decode(type, args);
    } catch (error) {
      throw error instanceof DecodeError
        ? new Error(`${where}: decoding args for plugin ${name}: ${error.message}`)
        : error;
    }
    validateArgs(errors, at.child('args'), name as keyof PluginArgs, out[name] as object);
  }
  return out as PluginArgs;
}

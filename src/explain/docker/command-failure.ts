// Explains a failed docker, podman or Compose command by the container or the build that it was about.

import { absolute } from '../../base/files/path.ts';
import type { ContainerRecord } from '../../nodes/dockerd/api.ts';
import { errorsInLog } from '../diagnose/containers/log-errors.ts';
import { missingExecutable } from '../diagnose/containers/runtime-error.ts';
import { type Observation, record } from '../observation.ts';
import type { Analysis } from '../request/model.ts';
import { causesOf } from '../rules/rule.ts';
import { explainBuild } from './build-failure.ts';
import { followCause } from './diagnose.ts';
import { findContainer, replicasOf } from './find.ts';
import { healthyTooLate } from './health.ts';
import { programFault } from './programs.ts';
import type { ComposeService, DockerReader } from './reader.ts';
import { inspected, isRunning } from './records.ts';
import { noSuchContainer } from './refusals.ts';
import { aboutContainer, asCause, explainStopped } from './request.ts';
import { dockerContainer } from './view.ts';

interface DockerCommandFailure {
  /** With the program. */
  words: readonly string[];
  /** The end of its error output. */
  errors: string;
  /** Cluster ms. */
  started: number;
  time: number;
  folder: string;
  /** For a Compose command: the services of its project. */
  services?: readonly ComposeService[] | undefined;
}

const subcommands = ['run', 'create', 'start', 'restart', 'exec', 'attach', 'up'];
const failedBuild = /failed to build "(?<service>[^"]+)"/;

const outputOf = (line: string) => record(undefined, `The command printed:\n${line}`);

/** For a command that `docker exec` started, or tried to. Its output is not in the container's log. */
async function explainExec(
  reader: DockerReader,
  container: ContainerRecord,
  errors: string,
): Promise<Analysis | undefined> {
  const missing = missingExecutable(errors);
  const image = inspected(container, 'Config.Image', container.options.image);
  if (missing) return aboutContainer(container, programFault(container, missing, image));

  const lines = (errors.match(/\S.*/g) ?? []).map((text) => ({ text, time: reader.instant.date }));
  const error = await errorsInLog(dockerContainer(reader, container), lines);
  if (!error?.findings.length) return undefined;
  const asOutput = (each: Observation) => (each.type === 'log' ? outputOf(error.line.text) : each);
  const findings = error.findings.map((each) => ({ ...each, evidence: each.evidence.map(asOutput) }));
  return followCause(reader, aboutContainer(container, ...findings), [container]);
}

/** The containers that the command names or has started, with those that its error names first. */
function containersOf(reader: DockerReader, failure: DockerCommandFailure, subcommand: string): ContainerRecord[] {
  const { words, errors, started, time, services } = failure;
  const operands = words.slice(words.indexOf(subcommand) + 1);
  if (subcommand === 'run' || (subcommand === 'create' && !services)) {
    const isNew = ({ status }: ContainerRecord) => status.createdAt >= started && status.createdAt <= time;
    return [...reader.containers, ...reader.removed]
      .filter(isNew)
      .sort((a, b) => b.status.createdAt - a.status.createdAt);
  }
  if (!services) return operands.flatMap((word) => findContainer(reader, word) ?? []);

  const named = services.filter(({ name }) => operands.includes(name));
  const chosen = subcommand === 'exec' ? named : [...named, ...services];
  const all = [...new Set(chosen.flatMap(({ project, name }) => replicasOf(reader, project, name)))];
  const isBlamed = ({ name, startError, status }: ContainerRecord) =>
    errors.includes(`container ${name} `) || Boolean(startError) || status.reason === 'StartError';
  return subcommand === 'exec' ? all : all.filter(isBlamed);
}

function buildContextOf({ words, errors, folder, services }: DockerCommandFailure): string | undefined {
  const service = failedBuild.exec(errors)?.groups?.service;
  if (services) return services.find(({ name }) => name === service)?.buildContext;
  const [previous = '', last = ''] = words.slice(-2);
  if (words.includes('.')) return folder;
  return last.startsWith('-') || /^-[tf]$|^--[\w-]+$/.test(previous) ? undefined : absolute(last, folder);
}

/** Undefined if nothing is known beyond the command's own message. */
export async function explainDockerCommand(
  reader: DockerReader,
  failure: DockerCommandFailure,
): Promise<Analysis | undefined> {
  const { words, errors } = failure;
  const build = await explainBuild(reader, errors, buildContextOf(failure));
  if (build) return build;
  const unknown = noSuchContainer.exec(errors)?.groups?.name;
  const removed = reader.removed.find(({ name }) => name === unknown);
  if (removed) return explainStopped(reader, removed, '');
  const [cause] = await causesOf(reader, 'refusedDockerCommand', errors);
  if (cause) return cause.object ? aboutContainer(cause.object, cause) : { sentence: '', findings: [cause] };
  const subcommand = words.find((word) => subcommands.includes(word));
  if (!subcommand) return undefined;

  const containers = containersOf(reader, failure, subcommand);
  const [first] = containers;
  if (first && (subcommand === 'exec' || subcommand === 'attach')) {
    return isRunning(first)
      ? explainExec(reader, first, errors)
      : explainStopped(reader, first, 'The container is not running.');
  }
  for (const container of containers) {
    const { isStuck, ...cause } = await asCause(reader, container);
    if (isStuck || (errors.includes('is unhealthy') && healthyTooLate(container))) return cause;
  }
  return undefined;
}

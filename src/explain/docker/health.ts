// Why a container's health check fails.

import type { ContainerRecord } from '../../nodes/dockerd/api.ts';
import { healthSettings } from '../../nodes/dockerd/health.ts';
import type { Cause } from '../causes/cause.ts';
import { innermost, missingCommand } from '../diagnose/containers/runtime-error.ts';
import { code, type Explanation } from '../explanation.ts';
import type { FieldObservation } from '../observation.ts';
import { locatedAt, record } from '../observation.ts';
import { causesOf } from '../rules/rule.ts';
import { dockerCauses } from './container-causes.ts';
import { listensOn, openPorts, socketsOf } from './ports.ts';
import { programFault } from './programs.ts';
import type { DockerReader, DockerRule } from './reader.ts';
import { containerKey, dockerCommand, inspected, paths } from './records.ts';

export interface FailedCheck {
  container: ContainerRecord;
  output: string;
  /** The check's command. */
  test: FieldObservation;
}

const localUrl =
  /(?:(?<scheme>https?):\/\/|\s)(?<host>localhost|127\.0\.0\.1|0\.0\.0\.0)(?::(?<port>\d+)|(?<=\/\/\S+)(?=[/\s"']|$))/;
const refusal = /refused|Failed to connect|Couldn't connect/i;
const maxOutputLines = 5;

export const missingCheckProgram: DockerRule<'failedHealthCheck'> = (_, { container, output, test }) => {
  const program = missingCommand(output);
  return program ? programFault(container, program, test) : undefined;
};

export const wrongCheckAddress: DockerRule<'failedHealthCheck'> = async (reader, { container, output, test }) => {
  const url = localUrl.exec(container.config.Healthcheck?.Test?.slice(1).join(' ') ?? '')?.groups;
  const activity = await reader.activity(container);
  if (!url || !activity) return undefined;
  const port = Number(url.port ?? (url.scheme === 'https' ? 443 : 80));
  const details = { ...locatedAt(test, socketsOf(container, activity)), port };
  const open = openPorts(activity);
  if (!listensOn(activity, port))
    return open.length > 0 ? dockerCauses.checkUsesClosedPort({ ...details, open }) : undefined;

  const hasIpv6 = activity.listeners.some((each) => each.port === port && each.address.includes(':'));
  const wasRefusedOnIpv6 = url.host === 'localhost' && output.includes('[::1]') && refusal.test(output);
  return wasRefusedOnIpv6 && !hasIpv6 ? dockerCauses.checkUsesIpv6(details) : undefined;
};

export const slowStart: DockerRule<'failedHealthCheck'> = async (reader, { container, output }) => {
  const { status, firstHealthyAt } = container.health ?? {};
  const activity = await reader.activity(container);
  const isClosed = activity && socketsOf(container, activity).sockets.length === 0;
  if (status !== 'unhealthy' || firstHealthyAt || !isClosed || missingCommand(output)) return undefined;
  return dockerCauses.checkNeverPassed({ ...locatedAt(timingField(container)), basis: 'inferred' });
};

function timingField(container: ContainerRecord): FieldObservation {
  const { interval, timeout, retries, startPeriod } = healthSettings(container.config.Healthcheck ?? {});
  const timing = `interval ${interval / 1000}s, timeout ${timeout / 1000}s, retries ${retries}, start_period ${startPeriod / 1000}s`;
  return inspected(container, 'Config.Healthcheck', timing);
}

/** For a container that was marked unhealthy before its check first passed, and is healthy now. */
export function healthyTooLate(container: ContainerRecord): Cause | undefined {
  const { status, unhealthyAt = Infinity, firstHealthyAt = 0 } = container.health ?? {};
  if (status !== 'healthy' || unhealthyAt > firstHealthyAt) return undefined;
  const { startedAt } = container.status;
  const times = { unhealthyMs: unhealthyAt - startedAt, healthyMs: firstHealthyAt - startedAt };
  return dockerCauses.checkPassedLate({ ...locatedAt(timingField(container)), ...times, resolved: true });
}

/** Undefined unless the container runs, and its last health check failed. */
export async function explainHealth(
  reader: DockerReader,
  container: ContainerRecord,
): Promise<Explanation | undefined> {
  const { health, config } = container;
  const last = health?.log.at(-1);
  if (!health || health.status === 'healthy') return undefined;
  if (!last || last.exitCode === 0 || last.start < container.status.startedAt) {
    return { state: 'waiting', sentence: 'It is running, and its health check has no result yet.' };
  }

  const lines = last.output.match(/\S.*/g)?.slice(-maxOutputLines) ?? [];
  const result = [`Its last health check exited with ${last.exitCode}${lines.length > 0 ? ':' : '.'}`, ...lines];
  const test = inspected(container, 'Config.Healthcheck.Test', config.Healthcheck?.Test);
  const findings = await causesOf(reader, 'failedHealthCheck', { container, output: last.output, test });
  const isUnhealthy = health.status === 'unhealthy';
  const outcome =
    lines.length > 0 ? `printed ${code(innermost(lines.at(-1)!.trim()))}` : `exited with code ${last.exitCode}`;
  return {
    state: isUnhealthy || findings.length > 0 ? 'stuck' : 'waiting',
    sentence: `It is ${isUnhealthy ? 'unhealthy' : 'not healthy yet'}: its health check ${outcome}.`,
    findings,
    observations: [
      inspected(container, paths.health, health.status),
      test,
      record(
        containerKey(container),
        result.join('\n'),
        dockerCommand("inspect -f '{{json .State.Health}}'", container),
      ),
      timingField(container),
    ],
  };
}

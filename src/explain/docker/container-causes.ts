// The causes in the state, settings, image and build of containers outside Kubernetes.

import { shellQuote } from '../../base/lib/shell-quote.ts';
import { defineCauses } from '../causes/cause.ts';
import type { OnPlatform } from '../diagnose/containers/wording.ts';
import { code, formatDuration, formatList, joinSentences, type ObjectKey } from '../explanation.ts';
import { didYouMean } from '../request/request-causes.ts';
import { dockerCommand } from './records.ts';

type At = { object: ObjectKey };
type Image = { image: string };
type Path = { path: string };

const composeUp = 'docker compose up -d';

const downStates = {
  created: 'was created, but has not started',
  stopped: 'was stopped',
  removed: 'was removed',
  restarting: 'is restarting',
  exited: 'has exited',
};

const dependencyStates = {
  notStarted: 'has not started',
  running: 'has not completed yet',
  failed: 'failed',
  exited: 'exited before it was healthy',
  unchecked: 'has no health check',
  starting: 'is not healthy yet',
  unhealthy: 'is unhealthy',
  late: 'was not healthy in time',
};
export type DependencyState = keyof typeof dependencyStates;

const seeLog = (object: ObjectKey) => ({ text: 'To see its output, run:', command: dockerCommand('logs', object) });

export const dockerCauses = defineCauses({
  /** `host`: the name that was looked up. */
  containerDown({ object, state, host }: At & { state: keyof typeof downStates; host?: string | undefined }) {
    const lookup = host && `The name ${code(host)} resolves only while its container runs.`;
    const text = joinSentences(lookup, `The container ${object.name} ${downStates[state]}.`);
    if (state === 'removed') return text;
    const start = { text: 'To start it, run:', command: dockerCommand('start', object) };
    return { text, advice: state === 'created' || state === 'stopped' ? start : seeLog(object) };
  },
  serverRestarted: ({ object, exitCode }: At & { exitCode: number }) => ({
    text: `The container ${object.name} was restarted after exit code ${exitCode}, and is not listening.`,
    advice: seeLog(object),
  }),
  peerExited: ({ exitCode, oomKilled, line }: { exitCode: number; oomKilled: boolean; line: string | undefined }) =>
    oomKilled ? 'It ran out of memory.' : `It exited with code ${exitCode}${line ? `; it logged ${code(line)}` : ''}.`,
  peerCheckFailed: ({ line }: { line: string }) => `Its health check printed ${code(line)}.`,
  dockerReported: ({ message }: { message: string }) => `Docker reported ${code(message)}.`,

  // Compose
  dependencyUnmet: ({ service, state }: { service: string; container: string; state: DependencyState }) => ({
    text: `It depends on the service ${code(service)}, which ${dependencyStates[state]}.`,
    advice: state === 'unchecked' ? 'Give it a `healthcheck`, or use the condition `service_started`.' : undefined,
  }),
  serviceNotCreated: ({ files }: { files: string[] }) => ({
    text: '`docker compose up` has not created it, or it has been removed since, as by a reload.',
    advice: {
      text: 'Start the project. That creates the container, or shows what prevents it.',
      command: ['docker compose', ...files.map((file) => `-f ${shellQuote(file)}`), 'up -d'].join(' '),
    },
  }),

  // Health checks
  checkUsesClosedPort: ({ port, open }: { port: number; open: number[] }) => ({
    text: `The check connects to port ${port}, but the container listens on port ${formatList(open.map(String))}.`,
    advice: "Check the program's own port. The check runs inside the container, where no port mapping applies.",
  }),
  checkUsesIpv6: ({ port }: { port: number }) => ({
    text: `The check resolves localhost to the IPv6 address ::1, but the container listens on port ${port} only with IPv4.`,
    advice: 'Use 127.0.0.1 in the check.',
  }),
  checkNeverPassed: () => ({
    text: 'The check has never passed and nothing listens, so the program may need longer to start than the check allows.',
    advice: 'If so, give the check a longer `start_period`.',
  }),
  checkPassedLate: ({ object, unhealthyMs, healthyMs }: At & { unhealthyMs: number; healthyMs: number }) => ({
    text: `The container ${object.name} was marked unhealthy ${formatDuration(unhealthyMs)} after it started, and has become healthy since: its check first passed after ${formatDuration(healthyMs)}.`,
    advice: 'If it needs that long to start, give the check a `start_period` that is longer.',
  }),

  // Volumes
  volumeNamedLikePath: ({ source, target }: { source: string; target: string }) => ({
    text: `${code(source)} may be meant as the path ./${source}, but a source without a slash names a volume.`,
    advice: `To mount that path, use ${code(`-v ./${source}:${target}`)}.`,
  }),
  volumeInitializedEarlier: (c: OnPlatform & At & { variables: string[] }) => ({
    text: `The volume of the container ${c.object.name} was initialized by an earlier container, with a different ${formatList(c.variables)}. The image applies these variables only to an empty data directory.`,
    advice: `Use the earlier values, or change them in the database. If the data may be lost, delete the volume with ${c.platform === 'compose' ? 'docker compose down -v' : 'docker volume rm'}.`,
  }),

  // Changes that have not reached a container
  composeEditUnapplied: ({ object, settings }: At & { settings: string[] }) => ({
    text: `The container ${object.name} was created before the Compose configuration was edited, and lacks the change to ${formatList(settings.map(code))}.`,
    advice: { text: '`start` and `restart` keep the old settings, so create the container again.', command: composeUp },
  }),
  containerLacksEdit: (c: At & Image & Path & { isBuiltByCompose: boolean; build: string | undefined }) => ({
    text: `${c.path} was edited after the image ${code(c.image)} was built, so the container ${c.object.name} lacks that change.`,
    advice: c.isBuiltByCompose
      ? { text: 'Compose builds an existing image again only with --build.', command: `${composeUp} --build` }
      : { text: 'Build the image again, and replace the container.', ...(c.build && { command: c.build }) },
  }),
  containerHasOldImage: ({ platform, object, image }: OnPlatform & At & Image) => ({
    text: `The image ${code(image)} was rebuilt or replaced after the container ${object.name} was created, so the container still has the old one.`,
    advice: {
      text: '`start` and `restart` keep the old image, so replace the container.',
      ...(platform === 'compose' && { command: composeUp }),
    },
  }),

  // Commands and builds
  optionAfterImage: ({ args, image }: Image & { args: string[] }) => ({
    text: `${code(args.join(' '))} comes after the image ${code(image)}, so Docker passed it to the container as its command.`,
    advice: "Put Docker's options before the image's name.",
  }),
  containerNameTaken: ({ object, isRunning }: At & { isRunning: boolean }) => ({
    text: `A ${isRunning ? 'running container' : 'stopped container, which only `docker ps -a` lists,'} has the name ${code(object.name)}.`,
    advice: { text: 'Choose another name, or remove that container.', command: dockerCommand('rm -f', object) },
  }),
  noSuchContainer: ({ name, similar }: { name: string; similar: string | undefined }) =>
    `There is no container ${code(name)}.${didYouMean(similar)}`,
  localImageHasOtherName: ({ image, similar }: Image & { similar: string }) => ({
    text: `There is no local image ${code(image)}, and it could not be pulled. There is ${code(similar)}.`,
    advice: 'Use the name and tag that the image was built with. Without a tag, Docker uses `latest`.',
  }),
  copySourceIgnored: ({ path }: Path) => ({
    text: `${code(path)} exists, but .dockerignore excludes it from the build context.`,
    advice: 'Remove its pattern from .dockerignore, or do not copy it.',
  }),
  copySourceNotInContext: ({ path, context }: Path & { context: string | undefined }) => ({
    text: `The build context${context ? `, ${context},` : ''} has no ${code(path)}. The sources of COPY are relative to that directory, and cannot be outside it.`,
    advice: 'Correct the path, or build with a context that has the file.',
  }),
  copySourceNotInStage: ({ path }: Path) => ({
    text: `The stage or image that it copies from has no /${path}.`,
    advice: 'Correct the path, which is relative to the root of that stage, or create the file there.',
  }),
});

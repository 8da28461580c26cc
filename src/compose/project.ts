// What the subcommands share: the project's files, its containers, and the labels that tie them together.

import { type FlagSpec, Flags } from '../command/flags.ts';
import type { Context, DockerCommand } from '../docker/client.ts';
import type { ContainerRecord } from '../dockerd/api.ts';
import { decodeText } from '../lib/encoding/text.ts';
import { loadProject, NoComposeFile, type Problem, type Project } from './loader/load.ts';

/** `globals` are the flags before the subcommand. */
export type ComposeContext = Context & { globals: Flags };
type Action = (context: ComposeContext) => Promise<unknown>;

/** A number that `action` resolves with is the exit code. */
export function command(use: string, short: string, flags: FlagSpec[], action: Action) {
  return { use, short, flags, action, passesArguments: use.includes('COMMAND') };
}

export const label = (name: string): string => `com.docker.compose.${name}`;
export const labelOf = ({ options }: ContainerRecord, name: string): string => options.labels?.[label(name)] ?? '';
/** Without the one-off containers of `run`. */
export const ofService = (containers: ContainerRecord[], key: string): ContainerRecord[] =>
  containers.filter((each) => labelOf(each, 'service') === key && labelOf(each, 'oneoff') !== 'True');

export const placeText = ({ at }: Problem): string => (at ? `${at.file}:${at.line}: ` : '');
export const warn = ({ io }: Context, message: string): void => io.stderr(`WARN[0000] ${message}\n`);
export const progress = ({ io }: Context, subject: string, state: string) => io.stderr(` ${subject}  ${state}\n`);

export function openProject(context: ComposeContext, services = context.args): Promise<Project> {
  const { io, globals } = context;
  return loadProject({
    read: (path) => io.files.read(path).then((content) => content && decodeText(content).text),
    warn: (problem) => warn(context, placeText(problem) + problem.message),
    cwd: io.cwd,
    environment: { PWD: io.cwd, ...io.environment() },
    files: globals.list('file'),
    envFiles: globals.list('env-file'),
    name: globals.string('project-name'),
    profiles: globals.list('profile'),
    services,
  });
}

export async function containersOf({ daemon }: Context, project: string): Promise<ContainerRecord[]> {
  const own = (await daemon.call('containers')).filter((each) => labelOf(each, 'project') === project);
  return own.sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
}

/** The containers of the named services, or of all enabled ones. With a project name, no file is needed. */
export async function findContainers(context: ComposeContext, services = context.args) {
  const given = context.globals.string('project-name') || context.io.variable('COMPOSE_PROJECT_NAME');
  const project = await openProject(context, services).catch((error) =>
    given && error instanceof NoComposeFile ? undefined : Promise.reject(error),
  );
  const name = project?.model.name ?? given ?? '';
  const all = await containersOf(context, name);
  const keys = services.length > 0 ? services : (project?.selected ?? all.map((each) => labelOf(each, 'service')));
  return { name, project, all, containers: [...new Set(keys)].sort().flatMap((key) => ofService(all, key)) };
}

export const givenFlags = ({ flags }: Context) => flags.given.map((pair) => `--${pair.join('=')}`);

/** Runs a subcommand of docker. */
export async function runDocker(context: Context, subcommand: DockerCommand, words: string[]): Promise<number> {
  const flags = new Flags(subcommand.flags ?? []);
  return (await subcommand.action?.({ ...context, flags, args: flags.parse(words, subcommand).args })) ?? 0;
}

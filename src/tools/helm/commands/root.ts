// The tree of Helm's commands, with helm version and helm env.

import { bool, text } from '../../../base/command/flags.ts';
import { compileTemplate } from '../../kubectl/print/go-template.ts';
import { buildInfo } from '../chart/built-in-objects.ts';
import type { HelmCommand } from '../context.ts';
import { create, packageCommand, pull, show } from './chart.ts';
import { dependency } from './dependency.ts';
import { get, status } from './get.ts';
import { install, upgrade } from './install.ts';
import { rollback, test, uninstall } from './lifecycle.ts';
import { lint } from './lint.ts';
import { history, list } from './list.ts';
import { repo, search } from './repo.ts';
import { template } from './template.ts';

const version: HelmCommand = {
  use: 'version',
  short: 'Show the version of Helm that this implementation follows',
  flags: [
    bool('short', 'Print only the version'),
    text('template', 'Go template for the output'),
    bool('client', 'For Helm 3; always on', { short: 'c' }),
  ],
  async run({ io, flags }) {
    const layout = flags.bool('short') ? '{{.Version}}\n' : 'version.BuildInfo{Version:"{{.Version}}"}\n';
    io.stdout(compileTemplate(flags.string('template') || layout)(buildInfo));
  },
};

const env: HelmCommand = {
  use: 'env [NAME]',
  short: 'Show the environment variables that Helm uses',
  arity: [0, 1],
  async run({ io, kube, flags, args: [wanted] }) {
    const variables = {
      HELM_KUBECONTEXT: flags.string('kube-context'),
      HELM_NAMESPACE: kube.namespace,
      HELM_REPOSITORY_CONFIG: io.repositoryConfig,
    };
    for (const [name, value] of Object.entries(variables))
      if (!wanted || wanted === name) io.stdout(wanted ? `${value}\n` : `${name}="${value}"\n`);
  },
};

export const root: HelmCommand = {
  use: 'helm',
  short:
    "The Kubernetes package manager. This is Drydock's own implementation of Helm 4, which also accepts Helm 3's flags",
  commands: [
    create,
    dependency,
    env,
    get,
    history,
    install,
    lint,
    list,
    packageCommand,
    pull,
    repo,
    rollback,
    search,
    show,
    status,
    template,
    test,
    uninstall,
    upgrade,
    version,
  ],
};

// Starts a figure's cluster, replays its recipe and mounts its UI.

import { mount } from 'svelte';
import { collectGarbageAfterWork } from '../../base/env/gc.ts';
import { createMemoryDisks } from '../../base/env/simulated/memory-disk.ts';
import { importEntries } from '../../base/files/archive.ts';
import { FileTree } from '../../base/files/file-tree.ts';
import { messageOf } from '../../base/lib/errors.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { ClusterConfig } from '../../cluster/config/config.ts';
import { startInProcessCluster } from '../../cluster/in-process/in-process-cluster.ts';
import { nodeHost } from '../../cluster/in-process/node-host.ts';
import { entriesOf } from '../../cluster/sandbox/sandbox-files.ts';
import type { SandboxRecipe } from '../../cluster/sandbox/sandbox-recipe.ts';
import { examplePath } from '../../explain/packet-path/example.ts';
import { prepareForTranslation } from '../app/translation/prepare.ts';
import { Workspace } from '../app/workspace.ts';
import { addonsReady } from '../share/addons.ts';
import { actionsOf, nodesJoined, runAction } from '../share/run-recipe.ts';
import { EditorFiles } from '../state/files/files.svelte.ts';
import type { KubectlModule } from '../state/kubectl.ts';
import Figure from './Figure.svelte';
import { readRequest } from './request.ts';

/** This many trace events leave enough garbage to be worth a collection. */
const eventsPerCollection = 2000;

function filesOf(recipe: SandboxRecipe): EditorFiles {
  const tree = new FileTree();
  importEntries(tree, entriesOf(recipe));
  return new EditorFiles({ tree, isNew: false });
}

/** Resolves with the last error, or ''. */
async function replay(
  recipe: SandboxRecipe,
  cluster: Cluster,
  { commands }: Workspace,
  onAction: () => void,
): Promise<string> {
  const context = { cluster, kubectlModule: await commands.loadKubectl(), io: commands.kubectlIo() };
  await nodesJoined(context);
  let error = await addonsReady(cluster.config, context.io);
  for (const action of actionsOf(recipe)) {
    error = (await runAction(context, action)) || error;
    onAction();
  }
  return error;
}

/** A throwaway cluster in the page's own thread, with hollow nodes. */
function startFigureCluster(config: ClusterConfig, seed: number | undefined) {
  const host = nodeHost({ openDisk: createMemoryDisks().open, defersTrace: true });
  return startInProcessCluster({ config, host, seed });
}

export async function mountFigure(target: Element, kubectl: () => Promise<KubectlModule>): Promise<void> {
  const guarded = prepareForTranslation();
  if (!isSecureContext)
    throw new Error('It needs Web Crypto, so both Drydock and the page that embeds it must use HTTPS or localhost.');
  const { recipe, isExample, caption, pageUrl } = await readRequest(new URL(location.href));
  const workspace = new Workspace({ kubectl, files: filesOf(recipe) });
  workspace.commands.internet = () => ({ web: () => Promise.reject(new Error('a figure has no internet access')) });
  if (isExample && workspace.layout.view === 'network') workspace.latestPath.set(examplePath);
  const cluster = startFigureCluster(recipe.config, recipe.seed);
  const noteWork = collectGarbageAfterWork(eventsPerCollection);
  cluster.trace.subscribe((events) => noteWork(events.length));
  workspace.adopt(cluster);
  const setUp = (onAction: () => void) => replay(recipe, cluster, workspace, onAction).catch(messageOf);
  await guarded();
  target.replaceChildren();
  mount(Figure, { target, props: { workspace, caption, pageUrl, setUp } });
}

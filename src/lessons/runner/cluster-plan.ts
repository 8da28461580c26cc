// The sandbox that a lesson needs, and what the reader must agree to before it is created.

import type { ClusterConfig } from '../../cluster/config/config.ts';
import { baseId } from '../../cluster/learner/imported-id.ts';
import { courseClusterMark } from '../../cluster/sandbox/kinds.ts';
import { digestOf } from '../../nodes/image-store/bundled-registry.ts';
import type { Lesson, LessonFile } from '../format/format.ts';
import type { Requirements } from '../killercoda/requirements.ts';
import { loginNode, scriptsOf } from '../killercoda/scenario.ts';

export interface ClusterPlan {
  title: string;
  summary: string;
  language?: Lesson['language'];
  /** Undefined for the course's cluster, which any new sandbox gets. */
  config?: ClusterConfig;
  /** Changes with the configuration, the scripts and the assets, so that consent covers only what was shown. */
  owner: string;
  scenario?: Requirements & { loginNode: string; files: LessonFile[]; notes: string[] };
}

export async function ownerFor(id: string, config: ClusterConfig, scenario?: Lesson['killercoda']): Promise<string> {
  // A scenario's add-ons are Drydock's choice. If they counted, a release that adds one would orphan started sandboxes.
  const agreed = scenario ? { ...config, addons: undefined } : config;
  return `${baseId(id)}@${await digestOf(new TextEncoder().encode(JSON.stringify([agreed, scenario])))}`;
}

export async function planCluster(lesson: Lesson): Promise<ClusterPlan> {
  const { id, title, summary, language, cluster: config, killercoda } = lesson;
  if (!config) return { title, summary, language, owner: baseId(id) + courseClusterMark };
  const plan = { title, summary, language, config, owner: await ownerFor(id, config, killercoda) };
  if (!killercoda) return plan;
  const [{ requirementsOf }, { loadAvailable }] = await Promise.all([
    import('../killercoda/requirements.ts'),
    import('../killercoda/available.ts'),
  ]);
  const assets = killercoda.assets.map(({ node, path, text, binary }) => ({
    name: `${node}:${path}`,
    text: binary ? '(binary file)' : text,
  }));
  const files = [...scriptsOf(killercoda), ...assets];
  return {
    ...plan,
    scenario: { ...requirementsOf(lesson, await loadAvailable()), loginNode, files, notes: killercoda.notes },
  };
}

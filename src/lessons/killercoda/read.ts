// Builds a lesson from the files of a Killercoda or Katacoda scenario.

import type { ClusterConfig } from '../../cluster/config/config.ts';
import { nodeMemory } from '../../cluster/config/node-resources.ts';
import { resolvePath } from '../../cluster/learner/imported-lesson.ts';
import { emulationName } from '../../kubernetes/api/emulation.ts';
import type { Lesson, Step } from '../format/format.ts';
import { LessonError } from '../format/lesson-error.ts';
import { lessonClusters } from '../runner/own-cluster.ts';
import { type IndexFile, matchAssets, type Page, parseIndex } from './index-file.ts';
import { picturesIn } from './pictures.ts';
import { type Asset, binaryMark, loginNode, type Script, verifyTask, workerNode } from './scenario.ts';
import { convertText } from './text.ts';

/** A scenario can refer to one file many times, so the size of its folder is not a bound. */
const maxCharacters = 4_000_000;
const maxAssets = 1000;

/** The IDs of the environments that have two nodes. */
const twoNodeImage = /2nodes|^kubernetes(-cluster|:|$)/;

function clusterOf({ imageId, assets }: IndexFile): ClusterConfig {
  const hasWorker = twoNodeImage.test(imageId) || assets.some(({ host }) => host === 'host02');
  const config = lessonClusters[hasWorker ? 'kubeadm-2nodes' : 'kubeadm-1node']();
  // Scenarios are written for amd64 machines with gigabytes of memory.
  return {
    ...config,
    addons: [emulationName],
    nodes: config.nodes.map((node) => ({ ...node, memory: nodeMemory.most })),
  };
}

function notesOf({ imageId, hasLayout, pages }: IndexFile, lacksPictures: boolean): string[] {
  const notes: string[] = [];
  if (imageId && !imageId.startsWith('kubernetes')) {
    notes.push(
      `It was written for the environment "${imageId}". Here it gets a Kubernetes node with BusyBox and no package manager.`,
    );
  }
  if (hasLayout) notes.push('Its IDE, dashboard and terminal layout settings are ignored.');
  if (pages.some(({ files }) => files.hint.endsWith('.sh'))) notes.push('Its hint scripts are not run.');
  if (lacksPictures) {
    notes.push('Pictures that are on other sites, missing or too large are replaced by their descriptions.');
  }
  return notes;
}

/**
 * `texts` includes the files that it shares with other scenarios, and `root` is the scenario's folder. Returns
 * undefined if its index.json is not a scenario's. Throws a LessonError.
 */
export function readScenario(
  id: string,
  root: string,
  texts: Readonly<Record<string, string>>,
): { lesson: Lesson; warnings: LessonError[] } | undefined {
  const index = parseIndex(texts[`${root}index.json`] ?? '');
  if (!index) return undefined;
  const missing = new Set<string>();
  let characters = 0;
  const read = (name: string): Script | undefined => {
    if (!name) return undefined;
    const path = resolvePath(root, name);
    const text = Object.hasOwn(texts, path) ? texts[path] : undefined;
    if (text === undefined) {
      missing.add(name);
      return undefined;
    }
    characters += text.length;
    if (characters > maxCharacters) throw new LessonError('index.json', 1, 'the steps and assets are too large');
    return { name, text };
  };
  const scripts = index.pages.map(({ files }) => ({
    background: read(files.background),
    foreground: read(files.foreground),
    verify: read(files.verify),
  }));
  const folded = (title: string, name: string) => {
    if (!name.endsWith('.md')) return '';
    const text = read(name)?.text ?? '';
    return `\n\n<details><summary>${title}</summary>\n\n${text}\n\n</details>`;
  };

  let lacksPictures = false;
  let pictureCharacters = 0;
  const exists = (path: string) => Object.hasOwn(texts, path);
  const picturesOf = (file: string) => {
    const pictures: { name: string; text: string }[] = [];
    for (const { name, path } of picturesIn(texts[file] ?? '', file, root, exists)) {
      const text = path ? texts[path] : undefined;
      if (text) {
        pictures.push({ name, text });
        pictureCharacters += text.length;
      }
      if (!text || pictureCharacters > maxCharacters) lacksPictures = true;
    }
    return pictures;
  };

  const stepOf = ({ title, files }: Page, at: number): Step => {
    const source = (read(files.text)?.text ?? '') + folded('Hint', files.hint) + folded('Solution', files.answer);
    const { blocks, tasks } = convertText(source, at + 1);
    if (scripts[at]?.verify) {
      tasks.push({
        id: verifyTask(at),
        title: 'Complete this step, then check your work.',
        line: 1,
        conditions: [],
        hints: [],
      });
    }
    const markdown = [files.text, files.hint, files.answer].map((name) => resolvePath(root, name)).filter(exists);
    const pictures = markdown.flatMap(picturesOf);
    return { title, line: 1, blocks, tasks, notes: '', pictures: pictureCharacters > maxCharacters ? [] : pictures };
  };
  const steps = index.pages.map(stepOf);

  const assets = index.assets.flatMap(({ host, file, target, chmod }) => {
    const names = matchAssets(root, file, Object.keys(texts)).sort();
    if (names.length === 0) missing.add(`assets/${file}`);
    const folder = target.startsWith('/') ? target : `/root/${target.replace(/^(~|\$HOME)/, '')}`;
    return names.map((name): Asset => {
      const text = read(`assets/${name}`)?.text ?? '';
      const binary = text.startsWith(binaryMark);
      const node = host === 'host02' ? workerNode : loginNode;
      const path = resolvePath(`${folder}/`, name);
      return { node, path: `/${path}`, text: binary ? text.slice(binaryMark.length) : text, binary, chmod };
    });
  });
  if (assets.length > maxAssets) throw new LessonError('index.json', 1, `there are more than ${maxAssets} assets`);

  const problems = [...missing].map((name) => `${name} was not found`);
  const lesson: Lesson = {
    id,
    title: index.title || id.slice('~'.length),
    summary: index.description,
    minutes: index.minutes,
    steps,
    cluster: clusterOf(index),
    killercoda: {
      steps: scripts,
      assets,
      notes: [...notesOf(index, lacksPictures), ...problems.map((each) => `Its file ${each}.`)],
    },
    part: '',
    after: [],
    goals: [],
    paths: [],
    intro: '',
    links: {},
    start: [],
    files: [],
    solution: [],
    ways: [],
    wrong: [],
    diagrams: [],
  };
  return { lesson, warnings: problems.map((problem) => new LessonError('index.json', 1, problem)) };
}

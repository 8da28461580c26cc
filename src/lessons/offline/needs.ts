// Derives from a lesson's text and files what it downloads from the site, beyond the page and the node image.
// A word that may be an image counts as one: the site's index decides, and a needless image costs only its download.

import type { ManifestContext } from '../../addons/addon.ts';
import { addons, withDependencies } from '../../addons/registry.ts';
import type { OfflineNeeds } from '../../cluster/browser/offline-content.ts';
import { componentImages } from '../../cluster/kubeadm-files/layout.ts';
import { emulationName, emulatorImage } from '../../kubernetes/api/emulation.ts';
import { type ImageMap, mappedImage } from '../../kubernetes/cri/image-map.ts';
import type { PublishedCourse } from '../courses/published.ts';
import type { Lesson, LessonFile } from '../format/format.ts';
import { imageUses } from '../format/image-names.ts';
import { scriptsOf } from '../killercoda/scenario.ts';

const word = /[a-z\d][\w./:@-]*\w/g;
const hasTagOrRegistry = /[:/]/;
const codeSpan = /`([^`\s]+)`/g;
const sentenceEnd = /(?<=[.?!])\s|\n/;
const mentionsImage = /\bimages?\b/i;

/** Each captures text in which any word may be an image. */
const imageContexts = [
  /--image[= ]["']?([^\s"'`]+)/g,
  /\b(?:image|repository|newName)"?: *["']?([^\s,}]+)/g,
  /\bimage [=~] (\S+)/g,
  /\bset image \S+ ([^\n`]+)/g,
  /\bFROM ([^\n`]+)/g,
  /\b(?:docker|podman) (?:container |image )?(?:run|create|pull|tag) ((?:\\\n|[^\n`])+)/g,
];

/** The package managers download themselves and their bundled packages as images. */
const toolImages: [RegExp, string[]][] = [
  [/\bpip3?\b/, ['pip', 'python-packages', 'python-extras']],
  [/\bnpm\b/, ['npm', 'npm-packages']],
  // The Kubernetes packages of a kubeadm cluster are part of the page.
  [/\b(?:apt(?:-get)? install|apk add) (?!.*\bkube)/, ['debian-packages']],
];

const enabledAddons = /\baddons enable ([\w -]+)/g;
const dockerCommand = /\b(?:docker|podman)[ -](?:build|buildx|compose|container|create|image|pull|run)\b/;

const captured = (text: string, pattern: RegExp) => [...text.matchAll(pattern)].map(([, group = '']) => group);
const wordsOf = (text: string): string[] => text.match(word) ?? [];

function possibleImages(text: string): string[] {
  const sentences = text.split(sentenceEnd).filter((sentence) => mentionsImage.test(sentence));
  const tools = toolImages.flatMap(([command, names]) => (command.test(text) ? names : []));
  return [
    ...imageUses(text).map(([, image = '']) => image),
    ...imageContexts.flatMap((context) => captured(text, context)).flatMap(wordsOf),
    ...sentences.flatMap((sentence) => captured(sentence, codeSpan)),
    ...wordsOf(text).filter((each) => hasTagOrRegistry.test(each)),
    ...tools.map((name) => `drydock.dev/${name}`),
  ];
}

/** No add-on's images depend on these values. */
const anyCluster: ManifestContext = { podSubnet: '10.244.0.0/16', serviceSubnet: '10.96.0.0/12' };

/** Includes the add-ons that a cluster enables by itself, and the images of the pods that their controllers create. */
async function addonImages(names: readonly string[]): Promise<string[]> {
  const used = addons.filter(
    (addon) =>
      addon.default || addon.onDemand || [addon.name, ...(addon.aliases ?? [])].some((name) => names.includes(name)),
  );
  const images = withDependencies(used.map(({ name }) => name)).map(async ({ name, manifests, programs = {} }) => [
    ...imageUses(JSON.stringify(await manifests(anyCluster))).map(([, image = '']) => image),
    ...Object.values(programs).flatMap((program) => program.images),
    ...(name === emulationName ? [emulatorImage] : []),
  ]);
  return (await Promise.all(images)).flat();
}

interface Setting {
  imageMap: ImageMap | undefined;
  addons?: readonly string[] | undefined;
  isKubeadm?: boolean;
}

async function needsOfFiles(files: readonly LessonFile[], setting: Setting): Promise<OfflineNeeds> {
  const texts = files.map(({ text }) => text);
  const enabled = texts.flatMap((text) => captured(text, enabledAddons)).flatMap(wordsOf);
  const images = [
    ...texts.flatMap(possibleImages),
    ...(await addonImages([...(setting.addons ?? []), ...enabled])),
    ...(setting.isKubeadm ? Object.values(componentImages) : []),
  ];
  return {
    images: [...new Set(images.map((image) => mappedImage(setting.imageMap, image) ?? image))],
    usesDocker: texts.some((text) => dockerCommand.test(text)) || files.some(({ name }) => /Dockerfile$/.test(name)),
    runsPrograms: files.some(({ name }) => name.endsWith('.ts')),
  };
}

/** What the learner reads, receives and runs. Quizzes are left out, because they only talk about images. */
export function textsOf({ intro, steps, start, files, solution, killercoda }: Lesson): LessonFile[] {
  const prose = steps.flatMap(({ blocks, tasks }) => [
    ...blocks.flatMap((block) => ('text' in block ? block.text : [])),
    ...tasks.flatMap(({ title, hints, conditions }) => [title, ...hints, ...conditions.map(({ text }) => text)]),
  ]);
  const assets = killercoda?.assets.filter(({ binary }) => !binary) ?? [];
  return [
    { name: 'lesson.md', text: [intro, ...prose].join('\n') },
    ...start,
    ...files,
    ...solution,
    ...(killercoda ? scriptsOf(killercoda) : []),
    ...assets.map(({ path, text }) => ({ name: path, text })),
  ];
}

/** The lesson's own entries win over the course's. */
export const imageMapFor = (lesson: Lesson, course: PublishedCourse): ImageMap => ({
  ...course.imageMap,
  ...lesson.cluster?.imageMap,
});

const hasKubeadmCluster = ({ cluster }: PublishedCourse) => cluster?.startsWith('kubeadm') ?? false;

export async function needsOfLesson(lesson: Lesson, course: PublishedCourse): Promise<OfflineNeeds> {
  const needs = await needsOfFiles(textsOf(lesson), {
    imageMap: imageMapFor(lesson, course),
    addons: lesson.addons,
    isKubeadm: Boolean(lesson.cluster?.kubeadm ?? lesson.killercoda),
  });
  return lesson.assignment ? { ...needs, runsPrograms: true } : needs;
}

/** What all of a course's lessons may use: its cluster, the objects that it creates and its starter files. */
export function needsOfCourse(course: PublishedCourse): Promise<OfflineNeeds> {
  // Decoding as Latin-1 is enough to find names.
  const starterFiles = Object.entries(course.files).map(([name, base64]) => ({ name, text: atob(base64) }));
  const objects = { name: 'objects', text: JSON.stringify(course.objects ?? []) };
  const texts = [objects, ...starterFiles.filter(({ text }) => !text.includes('\0'))];
  return needsOfFiles(texts, { imageMap: course.imageMap, isKubeadm: hasKubeadmCluster(course) });
}

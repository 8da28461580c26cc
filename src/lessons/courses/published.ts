// A course as the page loads it: the JSON file that `drydock export --course` writes.

import { base64OfBytes } from '../../base/lib/encoding/base64.ts';
import type { Texts } from '../../cluster/learner/imported-lesson.ts';
import type { ImageMap } from '../../kubernetes/cri/image-map.ts';
import type { KubeObject } from '../../tools/kubectl/object.ts';
import type { ExamName } from '../exams/curricula.ts';
import { type Course, courseFormat } from './format.ts';
import { imageMapOf } from './images.ts';
import type { KeptIds } from './own-id.ts';

/** An object of the course's `manifests`, and where it is written in the course's folder. */
export interface CourseObject {
  file: string;
  line: number;
  object: KubeObject;
}

/** Such as "storage.k8s.io/StorageClass/default/fast". A missing namespace counts as "default", whatever the kind. */
export function objectId({ apiVersion, kind, metadata }: KubeObject): string {
  const group = apiVersion.includes('/') ? apiVersion.split('/')[0] : 'core';
  return [group, kind, metadata.namespace || 'default', metadata.name].join('/');
}

export const objectName = ({ kind, metadata }: KubeObject): string => `${kind} ${metadata.name}`;

export interface PublishedCourse extends Pick<Course, 'title' | 'description' | 'language' | 'cluster'> {
  format: typeof courseFormat;
  /** Lessons by ID. */
  sections: { title: string; lessons: string[] }[];
  exams: ExamName[];
  /** IDs, or undefined for all bundled tasks. */
  examTasks: string[] | undefined;
  /** By the ID of its entry, the files of each of the course's own folders: "lesson.md", "start/web.yaml". */
  ownLessons: Record<string, Texts>;
  ownTasks: Record<string, Texts>;
  /** Missing in the exports of earlier releases. */
  keptIds?: KeptIds;
  /** The starter files in base64, by path in the home directory. */
  files: Record<string, string>;
  /** The site has course/charts/index.yaml. */
  hasCharts: boolean;
  imageMap?: ImageMap | undefined;
  /** In the order in which they are created. Missing in the exports of earlier releases. */
  objects?: CourseObject[];
}

interface Contents extends Partial<Pick<PublishedCourse, 'ownLessons' | 'ownTasks' | 'objects'>> {
  files?: ReadonlyMap<string, Uint8Array>;
}

export function publishCourse(
  course: Course,
  { ownLessons = {}, ownTasks = {}, objects = [], files }: Contents = {},
): PublishedCourse {
  return {
    format: courseFormat,
    title: course.title,
    description: course.description,
    language: course.language,
    cluster: course.cluster,
    sections: course.sections.map(({ title, lessons }) => ({ title, lessons: lessons.map(({ id }) => id) })),
    exams: course.exams.map(({ name }) => name),
    examTasks: course.examTasks?.map(({ id }) => id),
    ownLessons,
    ownTasks,
    keptIds: course.keptIds,
    files: Object.fromEntries([...(files ?? [])].map(([path, bytes]) => [path, base64OfBytes(bytes)])),
    hasCharts: course.charts.length > 0,
    imageMap: imageMapOf(course.imageMap),
    objects,
  };
}

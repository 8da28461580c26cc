// Finds the images in a course's image map and manifests that no node has.

import { imageMapOf } from '../../lessons/courses/images.ts';
import { missingImages } from '../../lessons/format/image-names.ts';
import { LessonWarning } from '../../lessons/format/lesson-warning.ts';
import type { ValidCourse } from './site.ts';

export async function unavailableImages({ course, manifests }: ValidCourse, site: string): Promise<LessonWarning[]> {
  if (course.imageMap.length + manifests.length === 0) return [];
  const { loadImageOrigin, missingImageProblem } = await import('./image-names.ts');
  const originOf = await loadImageOrigin(site, course);
  const inMap = course.imageMap
    .filter(({ replacement }) => !originOf(replacement))
    .map(({ replacement, line }) => ({ file: 'course.yaml', line, image: replacement }));
  const texts = new Map(manifests.map(({ name, text }) => [name, text]));
  const inManifests = missingImages(texts, imageMapOf(course.imageMap), originOf);
  return [...inMap, ...inManifests].map(
    ({ file, line, image }) => new LessonWarning(file, line, missingImageProblem(image)),
  );
}

// Which images the nodes of a course's site have without a registry.

import type { Course } from '../../lessons/courses/format.ts';
import { fullName } from '../../lessons/format/image-names.ts';
import { loadAvailable } from '../../lessons/killercoda/available.ts';
import { siteFetch } from '../course/site-files.ts';

export type ImageOrigin = (image: string) => 'course' | 'bundled' | undefined;

/** A site without images has only hollow nodes, which accept any. */
export async function loadImageOrigin(site: string, course: Course | undefined): Promise<ImageOrigin> {
  const { hasImage = () => true } = await loadAvailable(siteFetch(site, new Map()));
  const own = new Set(course?.images.map(({ name }) => fullName(name)));
  return (image) => {
    if (own.has(fullName(image))) return 'course';
    return hasImage(image) ? 'bundled' : undefined;
  };
}

export const missingImageProblem = (image: string): string =>
  `no node has the image ${image}: correct its name, or add it to "images" in course.yaml`;

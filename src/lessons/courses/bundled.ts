// Drydock's own course: lessons/course.yaml.

import text from '../../../lessons/course.yaml?raw';
import { parseCourse } from './format.ts';
import { publishCourse } from './published.ts';

const { course, errors } = parseCourse(text);
if (!course || errors.length > 0) throw errors[0];

export const bundledCourse = publishCourse(course);

import { isObject } from '../../../base/lib/is-object.ts';

/** A value and its path in an object that may have any shape, such as a half-typed manifest. */
export class Field {
  readonly value: unknown;
  readonly path: readonly (string | number)[];
  /** The value is the key at the end of the path. */
  readonly isKey: boolean;

  constructor(value: unknown, path: Field['path'] = [], isKey = false) {
    this.value = value;
    this.path = path;
    this.isKey = isKey;
  }

  /** Empty unless the value is a scalar. */
  get text(): string {
    return typeof this.value === 'object' ? '' : String(this.value ?? '');
  }

  get key(): string {
    return String(this.path.at(-1));
  }

  /** The entries of a map. */
  get children(): Field[] {
    return isObject(this.value) ? Object.keys(this.value).map((key) => this.#child(key)) : [];
  }

  /** The field at a dotted path, even if it is absent. */
  get(path: string): Field {
    return path.split('.').reduce<Field>((field, key) => field.#child(key), this);
  }

  /** The fields that are present at a dotted path, through any arrays. A segment can list alternatives: "a|b.c". */
  all(path: string): Field[] {
    let fields: Field[] = [this];
    for (const segment of path.split('.')) {
      if (fields.length === 0) break;
      const next: Field[] = [];
      for (const field of fields)
        for (const key of segment.split('|'))
          if (isObject(field.value) && field.value[key] !== undefined)
            for (const item of field.#child(key).#items()) next.push(item);
      fields = next;
    }
    return fields;
  }

  #child(key: string): Field {
    return new Field(isObject(this.value) ? this.value[key] : undefined, [...this.path, key]);
  }

  #items(): Field[] {
    if (Array.isArray(this.value)) return this.value.map((item, index) => new Field(item, [...this.path, index]));
    return [this];
  }
}

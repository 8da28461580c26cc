// What the API server's and the add-ons' warnings about unsupported kinds and fields have in common.

export const notActedOn = 'stored and not acted on in this cluster';

/** On a ValidatingAdmissionPolicyBinding: its warnings omit the prefix "Validation failed for ...". */
export const plainWarningsAnnotation = 'drydock.dev/plain-warnings';

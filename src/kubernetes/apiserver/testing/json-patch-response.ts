/** An AdmissionReview response that admits the object with these JSON Patch (RFC 6902) operations. */
export const jsonPatch = (...operations: object[]) => ({
  allowed: true,
  patchType: 'JSONPatch',
  patch: btoa(JSON.stringify(operations)),
});

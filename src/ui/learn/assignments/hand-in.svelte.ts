/** The ID of the lesson whose submission form takes the focus once it is shown. */
export const handIn = $state({ lesson: '' });

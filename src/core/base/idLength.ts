/** An id in a lookup can have any length, but an error must not copy megabytes into a log or a response. */

/** An index entry of PostgreSQL can be at most 2,704 bytes. This limit leaves room for the other columns. */
export const maxIdBytes = 2500

/** Returns a valid id unchanged, so that it can be copied from the message. */
export const shortenId = (id: string): string => (id.length > maxIdBytes ? `${id.slice(0, 100)}…` : id)

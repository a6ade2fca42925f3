/** The manual's codec, with a fixed key. */
import { createCipheriv, createDecipheriv, randomBytes } from "node:crypto"
import type { Codec } from "sluice/durable/sqlite"

export const codecWith = (keyByte: number): Codec => ({
  encode: (text) => {
    const iv = randomBytes(12)
    const cipher = createCipheriv("aes-256-gcm", Buffer.alloc(32, keyByte), iv)
    const sealed = Buffer.concat([cipher.update(text, "utf8"), cipher.final()])
    return Buffer.concat([iv, cipher.getAuthTag(), sealed]).toString("base64")
  },
  decode: (text) => {
    const bytes = Buffer.from(text, "base64")
    const decipher = createDecipheriv("aes-256-gcm", Buffer.alloc(32, keyByte), bytes.subarray(0, 12))
    decipher.setAuthTag(bytes.subarray(12, 28))
    return Buffer.concat([decipher.update(bytes.subarray(28)), decipher.final()]).toString("utf8")
  }
})

export const codec: Codec = codecWith(1)

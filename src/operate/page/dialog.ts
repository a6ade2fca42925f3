/** A button that asks before it acts. The browser's `dialog` element handles the focus, Tab and Escape. */
import { type Content, type Html, html } from "./html.ts"
import { drawFormId } from "./submitOnce.ts"

interface DialogOptions {
  readonly id?: string | undefined
  readonly extraButton?: Html | undefined
  /** Where the form is sent. Default: the current page. */
  readonly url?: string | undefined
}

/** The heading takes the focus, so that a long dialog opens at its top, and Enter confirms nothing by accident. */
export const drawConfirmButton = (
  action: string,
  label: string,
  explanation: Content,
  { extraButton, id = action, url }: DialogOptions = {}
): Html =>
  html`<button type="button" command="show-modal" commandfor="${id}">${label}…</button>
<dialog id="${id}" aria-labelledby="${id}-title"><form method="post"${url !== undefined && html` action="${url}"`}>${drawFormId()}<h2 id="${id}-title" tabindex="-1" autofocus>${label}?</h2>
<div class="explanation" tabindex="0" role="group" aria-label="Details">${explanation}</div>
<div class="row"><button type="button" command="close" commandfor="${id}">Close</button>${extraButton}<button class="primary" name="do" value="${action}">${label}</button></div>
</form></dialog>`

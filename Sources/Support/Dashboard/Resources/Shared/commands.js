// Sends a live page's commands to the workbook.

const token = document.querySelector("meta[name=workbook-token]").getAttribute("content");

/**
 * Returns a command's result. If the workbook refused the request or can't be reached, `error` says so.
 * @type {(line: string) => Promise<{ ok?: boolean, said?: string[], view?: any, error?: string }>}
 */
async function postCommand(line) {
  try {
    const response = await fetch("/command", { method: "POST", body: JSON.stringify({ line }),
      headers: { "Content-Type": "application/json", "X-Workbook-Token": token } });
    return await response.json();
  } catch {
    return { error: "The workbook isn't responding. Check the terminal where you started it." };
  }
}

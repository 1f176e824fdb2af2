// Shows each picture when the worker has painted it, and sends likes.

/** How long the page waits before it asks for a picture again, in milliseconds. */
const RETRY_MS = 700;

for (const image of document.images) {
  const retry = () => {
    image.parentElement.ariaBusy = 'true';
    setTimeout(() => (image.src = `${image.src.split('?')[0]}?${Date.now()}`), RETRY_MS);
  };
  image.onerror = retry;
  image.onload = () => (image.parentElement.ariaBusy = 'false');
  if (image.complete && image.naturalWidth === 0) retry();
}

for (const button of document.querySelectorAll('[data-url]')) {
  button.onclick = async () => {
    const token = /\bcsrftoken=(\w+)/.exec(document.cookie)?.[1];
    const request = { method: 'POST', headers: { 'X-CSRFToken': token } };
    const response = await fetch(button.dataset.url, request);
    // The first page says what is wrong.
    if (response.ok) button.textContent = await response.text();
    else location.reload();
  };
}

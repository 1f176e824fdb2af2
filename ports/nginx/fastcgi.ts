/** The two files that configurations for FastCGI servers, such as PHP-FPM, include by name. */
import type { Files } from 'backtab/server';

/** Variables of CGI for which nginx has a variable of the same name. */
const sameNames =
  `QUERY_STRING REQUEST_METHOD CONTENT_TYPE CONTENT_LENGTH REQUEST_URI DOCUMENT_URI DOCUMENT_ROOT
  SERVER_PROTOCOL REMOTE_ADDR REMOTE_PORT SERVER_ADDR SERVER_PORT`.split(/\s+/);

const parameters = [
  ...sameNames.map((name) => `${name} $${name.toLowerCase()}`),
  // Without `server_name`, that variable is empty. Of two values, PHP takes the last.
  'SERVER_NAME $host',
  'SERVER_NAME $server_name if_not_empty',
  'SCRIPT_NAME $fastcgi_script_name',
  'REQUEST_SCHEME $scheme',
  'GATEWAY_INTERFACE CGI/1.1',
  'SERVER_SOFTWARE nginx/$nginx_version',
  'REDIRECT_STATUS 200',
]
  .map((parameter) => `fastcgi_param ${parameter};\n`)
  .join('');

/** Their contents, by absolute path. */
export const fastcgiFiles: Files = {
  '/nginx/conf/fastcgi_params': parameters,
  '/nginx/conf/fastcgi.conf': `${parameters}fastcgi_param SCRIPT_FILENAME $document_root$fastcgi_script_name;\n`,
};
